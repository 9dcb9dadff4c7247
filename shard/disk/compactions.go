package disk

import (
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// compactions shares a number of compactions among the stores of a node. The engine's own scheduler
// is one for each store, with a ticker: it bounds nothing over the stores, and idle stores cost.
//
// Locks: a store calls in with its own locks held, so mu comes after them, and no store is
// called back with mu held (but for GetAllowedWithoutPermission, which takes none).
type compactions struct {
	limit int

	mu       sync.Mutex
	idle     sync.Cond // granting has become false
	held     time.Time // none starts before it, unless a store is stalled
	stalled  int       // stores whose writes wait for a flush or compaction
	running  int
	waiting  []*share // were refused; the first one is the next in turn
	granting *share   // is being called back
	busy     bool     // somebody grants
	again    bool     // and must look again
	timer    bool     // a look is due
}

// lookAgain is how often the stores that wait are asked: what they are allowed depends on things
// that nobody is told of.
const lookAgain = 100 * time.Millisecond

func newCompactions(limit int) *compactions {
	c := &compactions{limit: limit}
	c.idle.L = &c.mu
	return c
}

func (c *compactions) store() *share { return &share{c: c} }

// share is what one store has of them. It implements pebble.CompactionScheduler and is the handle
// of each of its compactions.
type share struct {
	c       *compactions
	db      pebble.DBForCompaction // set once, by Register
	running int                    // guarded by c.mu
	gone    bool                   // guarded by c.mu
}

var _ pebble.CompactionScheduler = (*share)(nil)

// Register implements pebble.CompactionScheduler.
func (s *share) Register(_ int, db pebble.DBForCompaction) { s.db = db }

// Unregister implements pebble.CompactionScheduler.
func (s *share) Unregister() {
	c := s.c
	c.mu.Lock()
	defer c.mu.Unlock()
	s.gone = true
	c.forget(s)
	for c.granting == s {
		c.idle.Wait()
	}
}

// TrySchedule implements pebble.CompactionScheduler.
func (s *share) TrySchedule() (bool, pebble.CompactionGrantHandle) {
	c := s.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.gone {
		return false, nil
	}
	if c.may(s) {
		c.running++
		s.running++
		return true, s
	}
	c.forget(s)
	c.waiting = append(c.waiting, s)
	c.later()
	return false, nil
}

// UpdateGetAllowedWithoutPermission implements pebble.CompactionScheduler.
func (s *share) UpdateGetAllowedWithoutPermission() {
	s.c.mu.Lock()
	waits := len(s.c.waiting) > 0
	s.c.mu.Unlock()
	if waits {
		go s.c.grant()
	}
}

// Started implements pebble.CompactionGrantHandle.
func (s *share) Started() {}

// MeasureCPU implements pebble.CompactionGrantHandle.
func (s *share) MeasureCPU(pebble.CompactionGoroutineKind) {}

// CumulativeStats implements pebble.CompactionGrantHandle.
func (s *share) CumulativeStats(pebble.CompactionGrantHandleStats) {}

// Done implements pebble.CompactionGrantHandle.
func (s *share) Done() {
	s.c.mu.Lock()
	s.c.running--
	s.running--
	s.c.mu.Unlock()
	s.c.grant()
}

// may tells whether a store may compact now. REQUIRES: mu.
func (c *compactions) may(s *share) bool {
	return c.running < c.limit && s.running < s.db.GetAllowedWithoutPermission() &&
		(c.stalled > 0 || time.Now().After(c.held))
}

// watchStalls adds to a store's listener, so that a hold never keeps its writes waiting.
func (c *compactions) watchStalls(l *pebble.EventListener) {
	count := func(change int) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.stalled += change
	}
	begin, end := l.WriteStallBegin, l.WriteStallEnd
	l.WriteStallBegin = func(info pebble.WriteStallBeginInfo) {
		count(1)
		go c.grant()
		if begin != nil {
			begin(info)
		}
	}
	l.WriteStallEnd = func() {
		count(-1)
		if end != nil {
			end()
		}
	}
}

// HoldCompactions starts no compaction for a while, in any store. It does nothing on nil.
func (s *Shared) HoldCompactions(d time.Duration) {
	if s == nil {
		return
	}
	s.compactions.mu.Lock()
	defer s.compactions.mu.Unlock()
	s.compactions.held = time.Now().Add(d)
}

// forget takes a store from those that wait. REQUIRES: mu.
func (c *compactions) forget(s *share) {
	for i, w := range c.waiting {
		if w == s {
			c.waiting = append(c.waiting[:i], c.waiting[i+1:]...)
			return
		}
	}
}

// later looks again, soon. REQUIRES: mu.
func (c *compactions) later() {
	if c.timer {
		return
	}
	c.timer = true
	time.AfterFunc(lookAgain, func() {
		c.mu.Lock()
		c.timer = false
		c.mu.Unlock()
		c.grant()
	})
}

// grant lets stores that wait compact, in turn, as far as they may.
func (c *compactions) grant() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.again = true
	if c.busy {
		return
	}
	c.busy = true
	for c.again {
		c.again = false
		for range len(c.waiting) {
			if s := c.next(); s != nil {
				c.offer(s)
			}
		}
	}
	c.busy = false
	if len(c.waiting) > 0 {
		c.later()
	}
}

// next takes the store whose turn it is to the end of the line; nil if it may not. REQUIRES: mu.
func (c *compactions) next() *share {
	if len(c.waiting) == 0 || c.running >= c.limit {
		return nil
	}
	s := c.waiting[0]
	c.waiting = append(c.waiting[1:], s)
	if !c.may(s) {
		return nil
	}
	return s
}

// offer lets one store compact, if it still wants to. REQUIRES: mu, which it gives up meanwhile.
func (c *compactions) offer(s *share) {
	c.granting = s
	c.running++ // before the compaction can be done
	s.running++
	c.mu.Unlock()
	wants, _ := s.db.GetWaitingCompaction()
	began := wants && s.db.Schedule(s)
	c.mu.Lock()
	c.granting = nil
	c.idle.Broadcast()
	if began {
		c.again = true
		return
	}
	c.running--
	s.running--
	if !wants {
		c.forget(s)
	}
}
