package manual

import (
	"io/fs"
	"net/url"
	"path"
	"strings"

	"github.com/yuin/goldmark/ast"

	"parley"
)

// rewriteLinks points the links and pictures of a file to their addresses below Path. A link to a file outside the
// manual, such as source code, becomes its text.
func rewriteLinks(root ast.Node, file string) {
	for _, node := range descendants(root) {
		var destination *[]byte
		switch node := node.(type) {
		case *ast.Link:
			destination = &node.Destination
		case *ast.Image:
			destination = &node.Destination
		default:
			continue
		}
		if address, ok := resolve(file, string(*destination)); ok {
			*destination = []byte(address)
		} else {
			replaceByChildren(node)
		}
	}
}

// resolve returns the address for a link in a file, or false if nodes do not serve its target.
func resolve(file, link string) (string, bool) {
	target, err := url.Parse(link)
	if err != nil {
		return "", false
	}
	if target.IsAbs() || target.Path == "" {
		return link, true
	}
	linked := path.Join(path.Dir(file), target.Path)
	switch {
	case isPicture(linked):
		target.Path = path.Join(Path, strings.TrimPrefix(linked, "docs/"))
	case isEmbedded(linked):
		target.Path = path.Join(Path, nameOf(linked))
	default:
		return "", false
	}
	return target.String(), true
}

func isPicture(file string) bool { return path.Ext(file) != ".md" && isEmbedded(file) }

func isEmbedded(file string) bool {
	info, err := fs.Stat(parley.Manual, file)
	return err == nil && !info.IsDir()
}

func replaceByChildren(node ast.Node) {
	parent := node.Parent()
	for node.HasChildren() {
		parent.InsertBefore(parent, node, node.FirstChild())
	}
	parent.RemoveChild(parent, node)
}
