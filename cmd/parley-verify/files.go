package main

import (
	"fmt"
	"io"
	"os"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof/witness"
	"parley/internal/export/proofcheck"
)

// readSmall reads no more of a file than shows that it is too large for a key or a checkpoint.
func readSmall(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if info, err := f.Stat(); err == nil && info.IsDir() {
		return nil, fmt.Errorf("%s is a folder, not a key or a checkpoint; give the proof without an option", name)
	}
	return io.ReadAll(io.LimitReader(f, proofcheck.MaxTextFile+1))
}

// readKeyText returns the line in a key file.
func readKeyText(name string) (string, error) {
	file, err := readSmall(name)
	if err != nil {
		return "", err
	}
	text, err := proofcheck.Text(file)
	if err != nil {
		return "", fmt.Errorf("%s: %w", name, err)
	}
	return proofcheck.KeyText(text), nil
}

// readWitness reads the key of a witness: the key for cosignatures, or a plain note key.
func readWitness(name string) (note.Verifier, error) {
	text, err := readKeyText(name)
	if err != nil {
		return nil, err
	}
	if key, err := note.NewVerifier(text); err == nil {
		return key, nil
	}
	key, err := witness.ParseVerifier(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return key, nil
}

func readKey(name string) (note.Verifier, error) {
	file, err := readSmall(name)
	if err != nil {
		return nil, err
	}
	key, err := proofcheck.ParseKey(file)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return key.Verifier, nil
}

// checkFile checks the proof in a zip file or a directory.
func checkFile(name string, options proofcheck.Options) (proofcheck.Outcome, error) {
	f, err := os.Open(name)
	if err != nil {
		return proofcheck.Outcome{}, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return proofcheck.Outcome{}, err
	}
	if info.IsDir() {
		return proofcheck.Check(proofcheck.Input{Name: name, Folder: os.DirFS(name)}, options), nil
	}
	return proofcheck.Check(proofcheck.Input{Name: name, Zip: f, Size: info.Size()}, options), nil
}
