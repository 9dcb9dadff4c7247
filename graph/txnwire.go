package graph

// MaxTxnBytes bounds what a transaction does in one shard, as it travels and lies in the log.
const MaxTxnBytes = 4 << 20

const partFormat = 2 // has dates, times and durations

// indexPartFormat is that of a part with an IndexPart, which follows the locks.
const indexPartFormat = 3

// unlabelFormat is that of a part whose IndexPart ends with labels to remove.
const unlabelFormat = 4

// part writes what a transaction does in one shard.
//
//	+-----+--------------+-----------+----------+----------+
//	| fmt | n mutation*  | n check*  | n read*  | n lock*  |
//	+-----+--------------+-----------+----------+----------+
//
//	check: kind edge1 element, then property value|0 | since8, as the kind has it
//	read:  kind id16, then out1 type | index1 value
//	lock:  exclusive1 key
func (e *encoder) part(p *TxnPart) {
	switch {
	case p.Index.Empty():
		e.Byte(partFormat)
	case len(p.Index.Unlabel) > 0:
		e.Byte(unlabelFormat)
		defer e.indexPart(&p.Index)
	default:
		e.Byte(indexPartFormat)
		defer e.indexPart(&p.Index)
	}
	e.Uint(uint64(len(p.Mutations)))
	for i := range p.Mutations {
		e.mutation(&p.Mutations[i])
	}
	e.Uint(uint64(len(p.Checks)))
	for i := range p.Checks {
		e.check(&p.Checks[i])
	}
	e.Uint(uint64(len(p.Reads)))
	for i := range p.Reads {
		r := &p.Reads[i]
		e.Byte(byte(r.Kind))
		e.id(r.Vertex)
		switch r.Kind {
		case ReadEdges:
			e.Bool(r.Out)
			e.String(r.Type)
		case ReadIndex:
			e.Byte(byte(r.Index))
			e.String(r.Value)
		}
	}
	e.Uint(uint64(len(p.Locks)))
	for _, l := range p.Locks {
		e.Bool(l.Exclusive)
		e.String(l.Vertex.Key)
	}
}

func (e *encoder) check(c *Check) {
	e.Byte(byte(c.Kind))
	e.Bool(c.On.IsEdge())
	e.element(&c.On, c.On.IsEdge())
	switch c.Kind {
	case CheckEquals:
		e.String(c.Property)
		e.Bool(c.Value != nil)
		if c.Value != nil {
			e.value(c.Value)
		}
	case CheckUnchanged:
		e.U64(uint64(c.Since))
	}
}

// part reads what the encoder wrote and refuses what can never be carried out.
func (d *decoder) part(op string) (*TxnPart, error) {
	const what = "transaction"
	unlabels := len(d.B) > 0 && d.B[0] == unlabelFormat
	indexed := unlabels || len(d.B) > 0 && d.B[0] == indexPartFormat
	if indexed {
		d.Byte()
	} else if err := d.checkVersion(op, what, partFormat); err != nil {
		return nil, err
	}
	p := &TxnPart{}
	for range d.Count(7) {
		p.Mutations = append(p.Mutations, d.mutation())
	}
	for range d.Count(4) {
		p.Checks = append(p.Checks, d.check())
	}
	for range d.Count(1 + idLen) {
		p.Reads = append(p.Reads, d.readEntry())
	}
	for range d.Count(3) {
		p.Locks = append(p.Locks, LockRequest{Exclusive: d.strictBool(), Vertex: d.ref()})
	}
	if indexed {
		p.Index = d.indexPart(unlabels)
	}
	if err := d.done(op, what); err != nil {
		return nil, err
	}
	return p, p.Validate()
}

func (d *decoder) check() (c Check) {
	c.Kind = CheckKind(d.Byte())
	c.On = d.element(d.strictBool())
	switch c.Kind {
	case CheckEquals:
		c.Property = d.text()
		if d.strictBool() {
			c.Value = d.value(true)
		}
	case CheckUnchanged:
		c.Since = Timestamp(d.U64())
	}
	return c
}

func (d *decoder) readEntry() (r ReadEntry) {
	r.Kind, r.Vertex = ReadKind(d.Byte()), d.id()
	switch r.Kind {
	case ReadVertex:
	case ReadEdges:
		r.Out, r.Type = d.strictBool(), d.text()
	case ReadIndex:
		r.Index, r.Value = Index(d.Byte()), d.String()
	default:
		d.Fail()
	}
	return r
}

// strictBool reads 0 or 1.
func (d *decoder) strictBool() bool {
	v := d.Byte()
	if v > 1 {
		d.Fail()
	}
	return v == 1
}

func (d *decoder) txn() (id TxnID) {
	copy(id[:], d.Take(txnLen))
	if id == (TxnID{}) {
		d.Fail()
	}
	return id
}

func (e *encoder) slots(r SlotRange) {
	e.U16(r.Lo)
	e.U16(r.Hi)
}

func (d *decoder) slots() SlotRange {
	r := SlotRange{d.U16(), d.U16()}
	if r.Lo > r.Hi {
		d.Fail()
	}
	return r
}

// Encode returns the part's bytes.
func (p *TxnPart) Encode() []byte {
	var e encoder
	e.part(p)
	return e.B
}

// DecodeTxnPart decodes and checks what Encode wrote.
func DecodeTxnPart(b []byte) (*TxnPart, error) {
	const op = "graph.DecodeTxnPart"
	if len(b) > MaxTxnBytes {
		return nil, Errorf(op, KindLimit, "transaction of %d bytes is over the limit of %d", len(b),
			MaxTxnBytes)
	}
	d := from(b)
	return d.part(op)
}
