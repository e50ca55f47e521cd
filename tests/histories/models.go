// Strata's locks, claims, operations and facts, as sequential models for Porcupine.
//
// The argument is a file with one event of history.py on each line. The last line of the output is
// the verdict. For each object that is not linearizable, a page beside the file shows the calls.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"

	"github.com/anishathalye/porcupine"
)

const clockGrain = 0.002 // Strata rounds times to milliseconds

type event struct {
	Client, Kind, Name, Action, Verdict string
	Began, Ended, Term                  float64
	Token, Value                        int64
}

type state struct {
	token, highest                    int64 // token is 0 if its holder never learnt it
	value                             int64
	held, released, started, finished bool
	until                             float64 // the term cannot end before this time
	now                               float64 // a term has ended, so it is at least this late
}

// A model says whether the answer is yes, and gives the state after a yes.
type model func(state, event) (bool, state)

var models = map[string]model{"lock": lock, "claim": claim, "operation": operation, "register": register}

func acquire(s state, e event) (bool, state) {
	free := !s.held && !s.started && !s.finished
	s.held, s.token, s.until = true, e.Token, e.Began+e.Term-clockGrain
	if e.Verdict == "yes" {
		free = free && e.Token > s.highest
		s.highest = e.Token
	}
	return free, s
}

func lock(s state, e event) (bool, state) {
	switch e.Action {
	case "acquire":
		return acquire(s, e)
	case "release":
		s.held = false
		return e.Token == s.token, s
	case "renew":
		s.until = e.Began + e.Term - clockGrain
	}
	return s.held && e.Token == s.token, s
}

// After its term, a holder may still finish the task. After its release, it may not.
func claim(s state, e event) (bool, state) {
	if e.Action != "finish" {
		if e.Action == "acquire" || s.held {
			s.released = e.Action == "release"
		}
		return lock(s, e)
	}
	yes := e.Token == s.token && !s.finished && !s.released
	s.held, s.finished = false, true
	return yes, s
}

func operation(s state, e event) (yes bool, next state) {
	switch e.Action {
	case "acquire":
		return acquire(s, e)
	case "start":
		yes = e.Token == s.token && s.held && !s.started
		s.started = true
	case "finish":
		yes = e.Token == s.token && s.started && !s.finished
		s.finished, s.value = true, e.Value
	case "read":
		yes = s.finished && e.Value == s.value
	}
	return yes, s
}

func register(s state, e event) (bool, state) {
	if e.Action == "read" {
		return e.Value == s.value, s
	}
	return e.Action == "write" || e.Token == s.value, state{value: e.Value}
}

// The states that can follow a call. Before any call, a term may end, but never early.
func step(before, input, _ interface{}) (after []interface{}) {
	s, e := before.(state), input.(event)
	starts := []state{s}
	if s.held {
		lapsed := s
		lapsed.held, lapsed.now = false, math.Max(s.now, s.until)
		starts = append(starts, lapsed)
	}
	for _, start := range starts {
		if e.Ended < start.now {
			continue
		}
		yes, next := models[e.Kind](start, e)
		if yes && e.Verdict != "no" {
			after = append(after, next)
		}
		if e.Verdict == "unknown" || (!yes && e.Verdict == "no") {
			if e.Action == "fence" { // it records no lapse, so a renewal can still succeed
				start.held = s.held
			}
			after = append(after, start)
		}
	}
	return after
}

func readObjects(path string) map[string][]porcupine.Operation {
	file, err := os.Open(path)
	if err != nil {
		log.Fatal(err)
	}
	objects, clients := map[string][]porcupine.Operation{}, map[string]int{}
	for decoder := json.NewDecoder(file); decoder.More(); {
		var e event
		if err := decoder.Decode(&e); err != nil {
			log.Fatal(err)
		}
		unknown, reads := e.Verdict == "unknown", e.Action == "read" || e.Action == "fence"
		if models[e.Kind] == nil || e.Verdict == "nothing" || (unknown && reads) {
			continue
		}
		if unknown {
			e.Ended = 1e9 // it can take effect at any later time
		}
		if _, known := clients[e.Client]; !known {
			clients[e.Client] = len(clients)
		}
		objects[e.Name] = append(objects[e.Name], porcupine.Operation{
			ClientId: clients[e.Client], Input: e, Call: int64(e.Began * 1e9), Return: int64(e.Ended * 1e9)})
	}
	return objects
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: strata-porcupine HISTORY")
	}
	choices := porcupine.NondeterministicModel{
		Init: func() []interface{} { return []interface{}{state{}} }, Step: step}
	whole, verdict := choices.ToModel(), "linearizable"
	for name, calls := range readObjects(os.Args[1]) {
		if result, search := porcupine.CheckOperationsVerbose(whole, calls, 0); result != porcupine.Ok {
			verdict = "not linearizable"
			page := os.Args[1] + "." + name + ".html"
			if err := porcupine.VisualizePath(whole, search, page); err != nil {
				log.Fatal(err)
			}
			fmt.Println("no order explains the calls on", name+":", page)
		}
	}
	fmt.Println(verdict)
}
