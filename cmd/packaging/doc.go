// Package packaging contains the scripts behind `make install`, `make package` and `make image`, and the files that they install next
// to the programs, such as the systemd unit. Its tests build and install the distribution packages.
package packaging
