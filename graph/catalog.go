package graph

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
)

// What declared indexes add to the X rows and the scans. All of it needs cluster version 2.
const (
	// IndexProperty has the entries of declared indexes (IndexDef.Entry).
	IndexProperty Index = 8
	// IndexCatalog has one row in every bucket, whose value is the Catalog. A scan of it gives one
	// vertex for each shard, which CatalogOf decodes.
	IndexCatalog Index = 9
	// IndexHeldKeys is only staged: its value has the key sets of a prepared transaction.
	IndexHeldKeys Index = 10

	// IndexKeys is the scan of a KeySet. A shard uses a declared index for it if it has one.
	IndexKeys Index = 34
	// IndexLabelled is the scan for the ids of all vertices that have or had the label Value,
	// including annotated ones whose source was deleted.
	IndexLabelled Index = 35
)

// IndexHolders is the scan of a KeySet that also finds absent symbols: those that Cypher labelled
// and an ingest removed. They have an id, labels and properties, but no key. A set without keys
// finds only absent symbols, with any key. It needs cluster version 3.
const IndexHolders Index = 36

// Declared reports whether rows of the index belong to declared indexes.
func (ix Index) Declared() bool { return ix >= IndexProperty && ix <= IndexHeldKeys }

// IndexState is where a declared index is in its life. Values are stored.
type IndexState uint8

// The states, in their order.
const (
	IndexPopulating IndexState = 1 // maintained and enforced, not read
	IndexOnline     IndexState = 2 // complete
	IndexRetiring   IndexState = 3 // maintained for reads of the past, neither read nor enforced
	IndexDropping   IndexState = 4 // writes only remove entries
)

// IndexDef is a declared index, or a uniqueness constraint with its index.
type IndexDef struct {
	Keyed
	Name    string
	Order   []string // the properties as they were declared
	Unique  bool
	State   IndexState
	Creator TxnID // tells it from an earlier index of the same name
}

// Enforced reports whether writes must keep the keys unique.
func (d *IndexDef) Enforced() bool { return d.Unique && d.State <= IndexOnline }

// Entry returns the value in the X row of a vertex with a key.
func (d *IndexDef) Entry(key string) string {
	var e encoder
	e.String(d.Label)
	e.strings(d.Properties)
	index, rest := sha256.Sum256(e.B), sha256.Sum256([]byte(key))
	return hex.EncodeToString(append(index[:4:4], rest[:hashLen]...))
}

// Row returns the X row of a vertex with a key.
func (d *IndexDef) Row(id VertexID, key string) Row {
	return Row{indexRowKey(IndexProperty, d.Entry(key), id, 0), present}
}

// Limits of a catalog.
const (
	MaxIndexes         = 128
	MaxIndexProperties = 8
)

// Validate tells why an index cannot be declared.
func (d *IndexDef) Validate() error {
	const op = "graph.Validate"
	if _, builtin := ParseLabel(d.Label); builtin {
		return Errorf(op, KindUnsupported, "label %s belongs to ingest and takes no declared index or "+
			"constraint", d.Label).WithRemedy("name, key, qualified_name and a file's path are " +
			"indexed already; for other properties, add a label of your own")
	}
	if n := len(d.Properties); n == 0 || n > MaxIndexProperties ||
		len(slices.Compact(slices.Clone(d.Properties))) != n {
		return Errorf(op, KindInvalid, "an index has 1 to %d different properties", MaxIndexProperties)
	}
	for _, name := range d.Properties {
		if err := checkName("property", name); err != nil {
			return err
		}
	}
	if err := checkName("label", d.Label); err != nil {
		return err
	}
	return checkName("index", d.Name)
}

// Catalog lists the declared indexes. No two have the same name, or the same label and properties.
type Catalog []IndexDef

// Covering returns the online index with the most properties that is on a label and only on
// properties of on; nil if there is none.
func (c Catalog) Covering(on *Keyed) (best *IndexDef) {
	other := func(name string) bool { return !slices.Contains(on.Properties, name) }
	for i := range c {
		d := &c[i]
		if d.State == IndexOnline && d.Label == on.Label && !slices.ContainsFunc(d.Properties, other) &&
			(best == nil || len(d.Properties) > len(best.Properties)) {
			best = d
		}
	}
	return best
}

const catalogFormat = 1

// Encode returns the value of a catalog row.
//
//	fmt, n (name, label, n property*, unique1, state1, creator16)*
func (c Catalog) Encode() []byte {
	e := into([]byte{catalogFormat})
	e.Uint(uint64(len(c)))
	for i := range c {
		d := &c[i]
		e.String(d.Name)
		e.String(d.Label)
		e.strings(d.Order)
		e.Bool(d.Unique)
		e.Byte(byte(d.State))
		e.Raw(d.Creator[:])
	}
	return e.B
}

// DecodeCatalog decodes what Encode wrote; no bytes are an empty catalog.
func DecodeCatalog(b []byte) (c Catalog, err error) {
	const op, what = "graph.DecodeCatalog", "catalog of indexes"
	if len(b) == 0 {
		return nil, nil
	}
	d := from(b)
	if err := d.checkVersion(op, what, catalogFormat); err != nil {
		return nil, err
	}
	for range d.Count(txnLen) {
		x := IndexDef{Name: d.text(), Keyed: Keyed{Label: d.text()}, Order: d.strings(),
			Unique: d.strictBool(), State: IndexState(d.Byte()), Creator: d.txn()}
		x.Properties = slices.Sorted(slices.Values(x.Order))
		if len(x.Order) == 0 || x.State < IndexPopulating || x.State > IndexDropping {
			d.Fail()
		}
		c = append(c, x)
	}
	return c, d.done(op, what)
}

// CatalogID is the id under which a bucket stores and locks its catalog. No vertex has it.
func CatalogID(bucket byte) VertexID { return VertexID{bucket} }

// CatalogRowKey returns the key of a bucket's catalog row.
func CatalogRowKey(bucket byte) []byte {
	return indexRowKey(IndexCatalog, "", CatalogID(bucket), 0)
}

// HeldKeysRowKey returns the key under which a prepared transaction stages its key sets.
func HeldKeysRowKey(bucket byte) []byte {
	return indexRowKey(IndexHeldKeys, "", CatalogID(bucket), 0)
}

// CatalogVertex wraps the value of a catalog row as the result of a scan.
func CatalogVertex(value []byte) Vertex {
	return Vertex{Kind: Custom, Key: MadeKey(TxnID{}, 0),
		Properties: Properties{"catalog": hex.EncodeToString(value)}}
}

// CatalogOf unwraps what CatalogVertex made.
func CatalogOf(v *Vertex) (Catalog, error) {
	b, err := hex.DecodeString(v.Properties.Text("catalog"))
	if err != nil {
		return nil, Errorf("graph.CatalogOf", KindCorrupt, "catalog of indexes: %w", err)
	}
	return DecodeCatalog(b)
}

// IndexPart is what a transaction does about keys and declared indexes. It needs cluster version 2.
type IndexPart struct {
	Keys    []KeySet   // validated and held in all shards
	Catalog []byte     // if not empty, the encoded catalog that replaces that of every bucket
	Reindex []VertexID // whose entries are brought in line with the catalog
	Unlabel []Unlabel  // needs cluster version 3
}

// Unlabel removes a label from an absent symbol, whose unique key another vertex has taken. It
// names the symbol by id, because an absent symbol's key is not stored.
type Unlabel struct {
	Vertex VertexID
	Label  string
}

// Empty reports whether there is nothing to do.
func (p *IndexPart) Empty() bool {
	return len(p.Keys)+len(p.Catalog)+len(p.Reindex)+len(p.Unlabel) == 0
}

// Everywhere reports whether it concerns all shards.
func (p *IndexPart) Everywhere() bool { return len(p.Keys)+len(p.Catalog) > 0 }

func (p *IndexPart) locks(slots SlotRange, shared, exclusive func(string)) {
	for _, id := range p.Reindex {
		shared(vertexLock(id, "p"))
	}
	for _, u := range p.Unlabel {
		exclusive(vertexLock(u.Vertex, "p"))
	}
	for b := int(slots.Lo >> 8); len(p.Catalog) > 0 && b <= int(slots.Hi>>8); b++ {
		exclusive(vertexLock(CatalogID(byte(b)), "p"))
	}
}

func (e *encoder) indexPart(p *IndexPart) {
	e.Raw(EncodeKeySets(p.Keys))
	e.Bytes(p.Catalog)
	e.Bytes(AppendIDs(nil, p.Reindex))
	if len(p.Unlabel) == 0 {
		return
	}
	e.Uint(uint64(len(p.Unlabel)))
	for _, u := range p.Unlabel {
		e.id(u.Vertex)
		e.String(u.Label)
	}
}

func (d *decoder) indexPart(unlabels bool) IndexPart {
	p := IndexPart{Keys: d.keySets(), Catalog: []byte(d.String())}
	_, bad := DecodeCatalog(p.Catalog)
	var err error
	p.Reindex, err = DecodeIDs(d.Bytes())
	if unlabels {
		for range d.Count(idLen + 1) {
			p.Unlabel = append(p.Unlabel, Unlabel{d.id(), d.text()})
		}
	}
	if err != nil || bad != nil || p.Empty() || unlabels && len(p.Unlabel) == 0 {
		d.Fail()
	}
	return p
}
