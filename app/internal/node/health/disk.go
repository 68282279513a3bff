package health

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/app/internal/datadir"
	"parley/app/internal/datadir/disk"
	"parley/internal/base/shortage"
	"parley/log"
	"parley/log/event"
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

// Growth estimates how many bytes the log and the derived data grow a day: the events of the last week have the size of all
// others.
func (d Disk) Growth(l *log.Log) (uint64, error) {
	now := time.Now()
	all := l.Head().Offset
	old, err := l.At(event.Time(now.Add(-week).UnixNano()))
	if err != nil || all == 0 {
		return 0, err
	}
	first, err := l.Read(1, 1)
	if err != nil || len(first) == 0 {
		return 0, err
	}
	size := 0.0
	for _, dir := range []string{datadir.Log, datadir.Views, datadir.Search} {
		err := filepath.WalkDir(filepath.Join(string(d), dir), func(_ string, f fs.DirEntry, err error) error {
			if err == nil && f.Type().IsRegular() {
				var info fs.FileInfo
				if info, err = f.Info(); err == nil {
					size += float64(info.Size())
				}
			}
			if errors.Is(err, fs.ErrNotExist) { // the stores remove files while they are read
				return nil
			}
			return err
		})
		if err != nil {
			return 0, err
		}
	}
	return perDay(size*float64(all-old)/float64(all), now.Sub(time.Unix(0, int64(first[0].At)))), nil
}

const week = 7 * 24 * time.Hour

// perDay returns the growth a day, if a pool of this age has grown by size in its last week. The first day counts as a whole
// one, because a pool often begins with an import.
func perDay(size float64, age time.Duration) uint64 {
	const day = 24 * time.Hour
	return uint64(size * float64(day) / float64(min(max(age, day), week)))
}
