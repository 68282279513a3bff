# Run `make lint-go`: scripts/lint-go.sh keeps the findings of the second group only if they are on new lines.
version: "2"

linters:
  default: none
  enable:
    # For all code.
    - govet # go vet
    - staticcheck
    - unused # staticcheck's check for unused code
    # For new lines.
    - errcheck # an error is ignored
    - errorlint # a wrapped error is compared with ==, or loses its cause
    - ineffassign # a value is assigned and never read
    - lll # a line is too long
    - nilerr # a function returns nil although it has found an error
    - nolintlint # an exception names its linter and its reason
  settings:
    govet:
      disable: [inline] # it belongs to go fix
    staticcheck:
      # The default checks of the program staticcheck.
      checks: [all, -QF*, -SA9003, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022, -ST1023]
    lll:
      line-length: 120
      tab-width: 4
    nolintlint:
      require-explanation: true
      require-specific: true
  exclusions:
    generated: disable
    rules:
      - path: _gen\.go$
        linters: [errcheck, errorlint, ineffassign, lll, nilerr, nolintlint]
    presets:
      - std-error-handling # Close, Flush, os.Remove and printing

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
  uniq-by-line: false
