# Checks for new Go code. scripts/lint-new.sh selects the lines; go vet and staticcheck run on all code in `make lint`.
version: "2"

linters:
  default: none
  enable:
    - errcheck # an error is ignored
    - errorlint # a wrapped error is compared with ==, or loses its cause
    - ineffassign # a value is assigned and never read
    - lll # a line is too long
    - nilerr # a function returns nil although it has found an error
    - nolintlint # an exception names its linter and its reason
  settings:
    lll:
      line-length: 120
      tab-width: 4
    nolintlint:
      require-explanation: true
      require-specific: true
  exclusions:
    presets:
      - std-error-handling # Close, Flush, os.Remove and printing

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
  uniq-by-line: false
