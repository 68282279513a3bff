package cli

// `parley init` talks only to the node that it has just made, so it needs no role.
func init() { withoutAPI["init"] = noRole }
