package whole

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// A plan is what a run does. It ends with a check by the oracles.
type plan struct {
	nodes    int
	steps    []step
	retries  int      // of a step that does not succeed
	oracle   string   // the only one to ask, besides health; empty: all
	program  string   // empty: that of the flag, or else parley as it is built for tests
	previous string   // the program of the previous release, with which the pool begins; empty: it begins with program
	env      []string // of the nodes
}

// A step is an operation, and a number from which all its choices and words follow.
type step struct {
	operation *operation
	number    uint64
}

func (s step) String() string { return fmt.Sprint(s.operation.name, "#", s.number) }

const (
	stepsPerSeed = 10_000 // a step's number begins with its seed
	checkEvery   = 100    // steps
)

// generate returns the plan of a seed. Each seed omits some of the rarer operations and favours others, so that it gets
// further with these than an even mix would.
func generate(seed uint64, steps int) plan {
	random := rand.New(rand.NewPCG(seed, 0))
	var lottery []*operation
	for _, o := range operations {
		tickets := o.weight
		if o.weight < frequent {
			tickets *= []int{0, 1, 1, 2}[random.IntN(4)]
		}
		lottery = append(lottery, slices.Repeat([]*operation{o}, tickets)...)
	}
	p := plan{nodes: []int{3, 1}[seed%2]}
	for i := range steps {
		o := lottery[random.IntN(len(lottery))]
		if i%checkEvery == checkEvery-1 && i < steps-1 {
			o = operationNamed("check")
		}
		p.steps = append(p.steps, step{o, seed*stepsPerSeed + uint64(i)})
	}
	return p
}

// fromPrevious is the word of a plan whose pool begins with the previous release.
const fromPrevious = "from:previous"

// String returns the plan as parsePlan reads it.
func (p plan) String() string {
	var words []string
	if p.nodes != 1 {
		words = append(words, fmt.Sprint("nodes#", p.nodes))
	}
	if p.previous != "" {
		words = append(words, fromPrevious)
	}
	if p.oracle != "" {
		words = append(words, "only:"+strings.ReplaceAll(p.oracle, " ", "-"))
	}
	for _, s := range p.steps {
		words = append(words, s.String())
	}
	return strings.Join(words, " ")
}

func parsePlan(t testing.TB, text string) plan {
	p := plan{nodes: 1}
	for word := range strings.FieldsSeq(text) {
		name, digits, _ := strings.Cut(word, "#")
		number, err := strconv.ParseUint(digits, 10, 64)
		switch o := operationNamed(name); {
		case word == fromPrevious:
			p.previous = previousProgram()
		case strings.HasPrefix(word, "only:"):
			p.oracle = strings.ReplaceAll(strings.TrimPrefix(word, "only:"), "-", " ")
			if !slices.ContainsFunc(oracles, func(o oracle) bool { return o.name == p.oracle }) {
				t.Fatalf("there is no oracle %q", p.oracle)
			}
		case err == nil && name == "nodes":
			p.nodes = int(number)
		case err == nil && o != nil:
			p.steps = append(p.steps, step{o, number})
		default:
			t.Fatalf("%q is no step: write the name of an operation, # and a number", word)
		}
	}
	return p
}

// add appends a step, whose number is its place in the plan.
func (p *plan) add(o *operation) { p.steps = append(p.steps, step{o, uint64(len(p.steps) + 1)}) }

func (p plan) upTo(steps int) plan {
	p.steps = p.steps[:min(steps, len(p.steps))]
	return p
}

// shrink returns the shortest part of a plan that it finds to fail too. It first makes the runs cheaper, then drops
// whole types of clients, and then ever smaller stretches of steps.
func shrink(p plan, oracle string, fails func(plan) bool) plan {
	try := func(nodes int, oracle string, steps []step) {
		simpler := p
		simpler.nodes, simpler.oracle, simpler.steps = nodes, oracle, steps
		if (nodes != p.nodes || oracle != p.oracle || len(steps) != len(p.steps)) && fails(simpler) {
			p = simpler
		}
	}
	tryWithout := func(drops func(step) bool) {
		try(p.nodes, p.oracle, slices.DeleteFunc(slices.Clone(p.steps), drops))
	}
	try(p.nodes, oracle, p.steps)
	try(1, p.oracle, p.steps)
	tryWithout(func(s step) bool { return s.operation.slow })
	for _, through := range []clientType{bot, sipDevice, manager, administered, webClient} {
		tryWithout(func(s step) bool { return s.operation.through == through })
	}
	for length := len(p.steps); length > 1; {
		length = (min(length, len(p.steps)) + 1) / 2
		for end := len(p.steps); end > 0; end -= length {
			try(p.nodes, p.oracle, slices.Concat(p.steps[:max(0, end-length)], p.steps[end:]))
		}
	}
	return p
}

// dice make the choices of a step.
type dice struct {
	step  uint64
	rolls int
}

func (d *dice) hash(name any) uint64 {
	h := fnv.New64a()
	fmt.Fprint(h, d.step, "/", d.rolls, "/", name)
	return rand.NewPCG(h.Sum64(), 0).Uint64() // FNV alone orders similar names alike
}

// oneIn reports true once in n times.
func (d *dice) oneIn(n uint64) bool {
	d.rolls++
	return d.hash("")%n == 0
}

// pick chooses the candidate whose printed form has the lowest hash, or the zero value if there is none. So a step
// keeps its choice when shrinking drops the steps that made other candidates.
func pick[T any](d *dice, candidates ...T) (chosen T) {
	d.rolls++
	lowest, seen := ^uint64(0), map[string]int{}
	for _, c := range candidates {
		name := fmt.Sprint(c)
		seen[name]++ // a repeated candidate is more likely
		if h := d.hash(fmt.Sprint(name, "/", seen[name])); h <= lowest {
			chosen, lowest = c, h
		}
	}
	return chosen
}

func TestShrinkFindsTheStepsThatMatter(t *testing.T) {
	whole := generate(2, 300)
	needed := []step{whole.steps[7], whole.steps[150], whole.steps[151]}
	shortest := shrink(whole, "", func(p plan) bool {
		return !slices.ContainsFunc(needed, func(s step) bool { return !slices.Contains(p.steps, s) })
	})
	if again := parsePlan(t, shortest.String()); again.nodes != 1 || !slices.Equal(again.steps, needed) {
		t.Errorf("the shortest plan is %v, want %v", shortest, needed)
	}
}
