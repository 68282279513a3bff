//go:build !(linux && (amd64 || arm64))

package filereader

func restrictSystemCalls() error { return nil }
