package accuracy

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"time"

	"truceline/attribution"
	"truceline/internal/durable"
)

// Record is the saved output of the groups from which the manual quotes. It is written after each group, so an
// interrupted measurement can resume.
type Record struct {
	// Method is that of the judge that was measured.
	Method string `json:"method"`
	Seed   uint32 `json:"seed"`
	// CPUSeconds is the processor time of all runs, each up to the last group that it saved.
	CPUSeconds int                      `json:"cpu_seconds"`
	Groups     map[string]RecordedGroup `json:"groups"`

	file    string
	mu      sync.Mutex
	counted time.Duration // the processor time of this process that CPUSeconds includes
}

// RecordedGroup is the result of one group. `evaluate --only` repeats it with Scenes and the record's seed.
type RecordedGroup struct {
	Scenes int   `json:"scenes"`
	Rows   []Row `json:"rows"`
}

// OpenRecord reads a record, or creates an empty one with the given seed if the file does not exist.
func OpenRecord(file string, seed uint32) (*Record, error) {
	r := &Record{file: file, counted: cpuTime()}
	data, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		r.Method, r.Seed, r.Groups = attribution.Method, seed, map[string]RecordedGroup{}
		return r, r.save()
	} else if err != nil {
		return nil, err
	}
	if json.Unmarshal(data, r) != nil || r.Method == "" || r.Groups == nil {
		return nil, fmt.Errorf("%s is not a record of evaluate: name a new file", file)
	}
	return r, nil
}

// has reports whether the record holds a group.
func (r *Record) has(group string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, ok := r.Groups[group]
	return ok
}

func (r *Record) rows(group string) []Row {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.Groups[group].Rows
}

// add saves the result of a group.
func (r *Record) add(group string, result RecordedGroup) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	spent := (cpuTime() - r.counted).Truncate(time.Second)
	r.Groups[group], r.CPUSeconds, r.counted = result, r.CPUSeconds+int(spent.Seconds()), r.counted+spent
	return r.save()
}

func (r *Record) save() error {
	data, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		return err
	}
	return durable.WriteFile(r.file, append(data, '\n'), 0o644)
}
