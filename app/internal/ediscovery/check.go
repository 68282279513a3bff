package ediscovery

import (
	"context"
	"fmt"
	"os"
	"slices"

	"parley/app/internal/apiclient"
	"parley/internal/admin/objects"
	"parley/internal/export/handover"
	"parley/internal/export/proofcheck"
)

// Check returns the verdict that the recipient of a written directory or zip file will get.
func Check(ctx context.Context, c *apiclient.Client, name string) (handover.Checked, error) {
	var all []objects.Key
	if err := c.Do(ctx, apiclient.Get(nil, "keys"), &all); err != nil {
		return handover.Checked{}, fmt.Errorf("get the pool's keys: %w", err)
	}
	var keys []string
	for _, key := range slices.Backward(all) {
		if key.State != objects.KeyReady {
			keys = append(keys, key.Key)
		}
	}
	var checked handover.Checked
	done := make(chan error, 1)
	go func() { // the check of a large proof is long, and must not keep an interrupted command from ending
		var err error
		checked, err = checkFiles(name, keys)
		done <- err
	}()
	select {
	case err := <-done:
		return checked, err
	case <-ctx.Done():
		return handover.Checked{}, ctx.Err()
	}
}

func checkFiles(name string, keys []string) (handover.Checked, error) {
	file, err := os.Open(name)
	if err != nil {
		return handover.Checked{}, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return handover.Checked{}, err
	}
	if info.IsDir() {
		return handover.Check(proofcheck.Input{Name: name, Folder: os.DirFS(name)}, keys)
	}
	return handover.Check(proofcheck.Input{Name: name, Zip: file, Size: info.Size()}, keys)
}
