//go:build !linux

package heap

func adviseHeap(int) bool { return false }

func usableMemory() int64 { return 0 }
