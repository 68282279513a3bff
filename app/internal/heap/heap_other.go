//go:build !linux

package heap

func adviseHeap(int) hugePages { return hugePages{} }

func (*hugePages) advise(bool) bool { return false }

func usableMemory() int64 { return 0 }
