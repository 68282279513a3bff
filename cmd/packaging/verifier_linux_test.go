package packaging

import (
	"debug/macho"
	"debug/pe"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

// `make verifier` writes the same files from the repository, and from a copy in another place without the history.
func TestVerifierForRecipients(t *testing.T) {
	suite.Long(t)
	dist, again := t.TempDir(), t.TempDir()
	must(t, "../..", "make", "verifier", "VERSION=1.2.3", "DIST="+dist)
	must(t, clone(t), "make", "verifier", "VERSION=1.2.3", "DIST="+again)
	must(t, "/", "diff", "--brief", dist, again)

	checked := must(t, dist, "sha256sum", "--check", "parley-verify.SHA256SUMS")
	for _, ending := range []string{".html", ".LICENSES", "-macos-amd64", "-macos-arm64", "-windows-amd64.exe",
		"-windows-arm64.exe"} {
		if !strings.Contains(checked, "parley-verify"+ending+":") {
			t.Errorf("no checksum of parley-verify%s in\n%s", ending, checked)
		}
	}
	must(t, dist, "grep", "==== golang.org/x/mod", "parley-verify.LICENSES")
	checkWindowsProgram(t, dist+"/parley-verify-windows-amd64.exe", pe.IMAGE_FILE_MACHINE_AMD64)
	checkWindowsProgram(t, dist+"/parley-verify-windows-arm64.exe", pe.IMAGE_FILE_MACHINE_ARM64)
	checkMacProgram(t, dist+"/parley-verify-macos-amd64", macho.CpuAmd64)
	checkMacProgram(t, dist+"/parley-verify-macos-arm64", macho.CpuArm64)
}

func checkWindowsProgram(t *testing.T, name string, machine uint16) {
	program, err := pe.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()
	if program.Machine != machine {
		t.Errorf("%s is for the machine %#x", name, program.Machine)
	}
}

func checkMacProgram(t *testing.T, name string, processor macho.Cpu) {
	program, err := macho.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()
	const uuidCommand = 0x1b // LC_UUID, which newer versions of macOS require
	hasUUID := slices.ContainsFunc(program.Loads, func(command macho.Load) bool {
		return program.ByteOrder.Uint32(command.Raw()) == uuidCommand
	})
	if program.Cpu != processor || !hasUUID {
		t.Errorf("%s is for %v, and has a UUID: %t", name, program.Cpu, hasUUID)
	}
}
