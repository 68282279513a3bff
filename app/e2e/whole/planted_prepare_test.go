package whole

import "parley/internal/testutil/planted"

// preparationBugs are the rows of plantedBugs for a restore ahead of time, one for each kind of finding.
var preparationBugs = []plantedBug{
	{preparationOracle, backupsChanged, "post#1 prepare#2", planted.Bug{
		Name: "a preparation locks the backups with a file", File: "app/internal/backup/prepare.go",
		Is: "dir, err := prepared.Edit(",
		Becomes: `if BUG {
				lock := filepath.Join(s.Dir, "lock")
				_, _ = os.WriteFile(lock, nil, 0o600), os.Remove(lock)
			}
			dir, err := prepared.Edit(`,
	}},
	{preparationOracle, erasedIsPrepared, "post#1 prepare#2 remove-message#3 prepare#4", planted.Bug{
		Name: "only the first preparation erases", File: "app/internal/backup/advance.go",
		Is: "eraseNow := o.preparing || had == 0", Becomes: "eraseNow := o.preparing && !BUG || had == 0",
	}},
	{preparationOracle, otherHistory, "prepare#2 post#3 prepared-trial#4", planted.Bug{
		Name: "a restore ends where its preparation does", File: "app/internal/backup/advance.go",
		Is: "if err := s.write(",
		Becomes: `if BUG && had > 0 && !o.preparing { o.at = Moment{Event: had} }
			if err := s.write(`,
	}},
	{preparationOracle, otherSharedFiles, "prepare#2 share-file#3 prepared-restore#4", planted.Bug{
		Name: "only the first preparation unpacks files", File: "app/internal/backup/unpack.go",
		Is: "if !fresh {", Becomes: "if !fresh && !BUG {",
	}},
	{preparationOracle, searchIndexAbsent, "post#1 prepare#2 prepared-restore#4", planted.Bug{
		Name: "a restore leaves the search index behind", File: "app/internal/backup/internal/prepared/files.go",
		Is: "copies := false",
		Becomes: `if BUG { without = append(without, datadir.Search) }
			copies := false`,
	}},
	{preparationOracle, notFoundAtOnce, "post#1 prepare#2 prepared-trial#4", planted.Bug{
		Name: "an index moves on without its messages", File: "search/apply.go",
		Is: "changed = changed || c",
		Becomes: `if BUG { batch.Reset() }
			changed = changed || c`,
	}},
}
