package backup

import (
	"fmt"
	"path/filepath"
	"slices"
)

// archivedError returns an error if a restore needs files that are in an archive storage class. path is the files that
// were found for the moment m, or nil. The headers of archived files cannot be read, so their times decide.
func (s *Set) archivedError(m Moment, path []Part) error {
	needed := slices.DeleteFunc(slices.Clone(s.archived), func(p Part) bool {
		if path == nil {
			return false
		}
		afterMoment := m != (Moment{}) && filepath.Ext(p.Name) == extension // the path is complete without it
		return afterMoment || !p.Written.After(path[0].Written)
	})
	if len(needed) == 0 {
		return nil
	}
	return fmt.Errorf("%d files of the backup are in an archive storage class, such as Glacier, "+
		"and cannot be read, among them %s. Restore them on the S3 server (`aws s3api restore-object`), "+
		"or make a new backup with `parley backup create --full`", len(needed), needed[0].Name)
}

// Leftovers returns an error if the removal of old files leaves their contents in the bucket, and with them the texts
// that were erased in the pool.
func (s *Set) Leftovers() error {
	b, ok := s.store.(bucket)
	if !ok {
		return nil
	}
	if b.Bucket.KeepsVersions(b.ctx) && !b.Bucket.ExpiresVersions(b.ctx, b.object(b.name(""))) {
		return fmt.Errorf("the bucket of %s keeps old versions, so removed backups stay there with texts that "+
			"were erased since: add a lifecycle rule with NoncurrentVersionExpiration, and give the key "+
			"s3:GetLifecycleConfiguration so that it can see the rule", s.Dir)
	}
	if len(s.archived) > 0 {
		return fmt.Errorf("%d files of the backup are in an archive storage class, such as Glacier, where they can "+
			"be neither read nor thinned out, among them %s: delete those that you do not need, and remove the "+
			"lifecycle rule that moves them", len(s.archived), s.archived[0].Name)
	}
	return nil
}
