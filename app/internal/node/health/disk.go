package health

import (
	"errors"
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"parley/app/internal/datadir/disk"
	"parley/internal/base/shortage"
	"parley/webfront/ops"
)

const (
	// A disk is nearly full when less than a tenth and less than diskLow is free.
	diskLow = 20 << 30
	// diskFull is what the next writes need: new files of the log and the views.
	diskFull = 8 << 20
)

// HostDiskIgnored is set only for tests, by the linker or in TestMain. Nodes then do not warn that the host's disk is
// nearly full. They still warn of the small disks that tests mount, up to largestTestDisk.
var HostDiskIgnored string

const largestTestDisk = 1 << 30

func diskProblem(r disk.Room, err error) error {
	switch {
	case errors.Is(err, errors.ErrUnsupported):
		return ops.Unchecked("this system does not tell the free space")
	case err != nil:
		return ops.Warning(fmt.Errorf("the free space of the data disk is not known: %w", err))
	case fullDisk(r) != nil:
		return fullDisk(r)
	case r.Free < r.Total/10 && r.Free < diskLow:
		return ops.Warning(fmt.Errorf("the data disk is nearly full: free space on it, or the node will end; %d of %d MB are left", r.Free>>20, r.Total>>20))
	}
	return nil
}

func fullDisk(r disk.Room) error {
	const recipe = "('parley manual operate/troubleshooting#free-a-full-disk')"
	switch {
	case r.Free < diskFull:
		return fmt.Errorf(shortage.DataDiskFull+": free space on it; %d of %d MB are left %s",
			r.Free>>20, r.Total>>20, recipe)
	case r.NoInodes:
		return errors.New(shortage.DataDiskFull + ": it has no free inodes, so no file can be created " + recipe)
	}
	return nil
}

// Disk is the disk of a data directory.
type Disk string

// Problem reports a disk that is full, or nearly.
func (d Disk) Problem() error {
	room, err := disk.Of(string(d))
	if HostDiskIgnored != "" && room.Total > largestTestDisk {
		room.Total = room.Free
	}
	return diskProblem(room, err)
}

// Full returns an error if the disk is known to be full.
func (d Disk) Full() error {
	if room, err := disk.Of(string(d)); err == nil {
		return fullDisk(room)
	}
	return nil
}

var (
	diskFreeDesc = prometheus.NewDesc("parley_data_disk_free_bytes", "Bytes that the node may still write to its data disk.", nil, nil)
	diskSizeDesc = prometheus.NewDesc("parley_data_disk_size_bytes", "Size of the data disk.", nil, nil)
)

// Describe implements prometheus.Collector.
func (Disk) Describe(ch chan<- *prometheus.Desc) { ch <- diskFreeDesc; ch <- diskSizeDesc }

// Collect implements prometheus.Collector.
func (d Disk) Collect(ch chan<- prometheus.Metric) {
	if r, err := disk.Of(string(d)); err == nil {
		ch <- prometheus.MustNewConstMetric(diskFreeDesc, prometheus.GaugeValue, float64(r.Free))
		ch <- prometheus.MustNewConstMetric(diskSizeDesc, prometheus.GaugeValue, float64(r.Total))
	}
}
