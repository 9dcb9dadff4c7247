package ingest

// Replace makes later runs read the given texts, by path, instead of those files of the tree. Nil
// ends that. Nothing is written.
func (p *Project) Replace(texts map[string][]byte) { p.replaced = texts }
