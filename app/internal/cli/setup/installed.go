package setup

import "os"

// ServiceDir has the configuration of the package's service.
const ServiceDir = serviceDir

// IsServiceData reports whether a directory is the data directory of the package's service, under any name.
func IsServiceData(dir string) bool {
	given, err := os.Stat(dir)
	if err != nil {
		return false
	}
	service, err := os.Stat(serviceData)
	return err == nil && os.SameFile(given, service)
}
