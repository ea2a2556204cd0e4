package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"truceline/node/invite"
	"truceline/node/kept"
	"truceline/sensorio"
	"truceline/sensorio/form"
	"truceline/treaty"
)

// Observers get links of their own to the page for reports: truceline sensor invite. A link works at once, and ends at
// once.

// InviteMade is a new link.
type InviteMade struct {
	Name string `json:"name"`
	// Path is what stands in the link behind the address of Listener, where phones reach this node.
	Path     string `json:"path"`
	Listener string `json:"listener"`
}

// InviteEnded is what a link that has ended leaves behind.
type InviteEnded struct {
	Name string `json:"name"`
	// Verdicts rest on what came by it, the oldest first.
	Verdicts []RestingVerdict `json:"verdicts"`
}

// RestingVerdict is a FINAL verdict, with how many detections of one sensor its incident cites.
type RestingVerdict struct {
	ID         treaty.Hash    `json:"id"`
	Outcome    treaty.Finding `json:"outcome"`
	Summary    string         `json:"summary"`
	Detections int            `json:"detections"`
}

// invitedSource is the source of what comes by these links, or what stands in its way.
func (n *Node) invitedSource(others []sensorio.SourceConfig) (*sensorio.SourceConfig, error) {
	var err error
	n.invites, err = invite.Open(n.cfg.FS, n.cfg.FS.PathJoin(n.cfg.Dir, "sources"))
	if err != nil {
		return nil, err
	}
	mode := treaty.ModeReal
	if n.cfg.Net.Accord.Exercise {
		mode = treaty.ModeExercise
	}
	s := form.InvitedSource(mode, n.invites.Who)
	if n.noInvites = fits(s, others); n.noInvites != nil {
		return nil, nil
	}
	return &s, nil
}

// fits reports whether a source can stand beside others: a node.yaml that claims its sensors, or has its name, goes before
// it.
func fits(s sensorio.SourceConfig, others []sensorio.SourceConfig) error {
	for _, o := range others {
		if o.ID == s.ID {
			return fmt.Errorf("node.yaml has a source of its own that is called %q: rename it", s.ID)
		}
	}
	return sensorio.CheckClaims(append(others[:len(others):len(others)], s))
}

func (n *Node) getInvites(w http.ResponseWriter, _ *http.Request) {
	reply(w, http.StatusOK, n.invites.List())
}

func (n *Node) postInvite(w http.ResponseWriter, r *http.Request) {
	var ask struct {
		Name string `json:"name"`
	}
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 4<<10)).Decode(&ask); err != nil {
		refuse(w, http.StatusBadRequest, fmt.Errorf("invite: %w", err))
		return
	}
	if n.noInvites != nil {
		refuse(w, http.StatusConflict, fmt.Errorf("observers cannot be invited here: %w", n.noInvites))
		return
	}
	if err := invite.CheckName(ask.Name); err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	token, err := n.invites.Invite(ask.Name, time.Now())
	if err != nil {
		refuse(w, http.StatusInternalServerError, err)
		return
	}
	n.logSpoken(r, "an observer is invited", slog.String("observer", ask.Name))
	at := n.SensorsAddr()
	if at == "" {
		at = n.OperatorAddr()
	}
	reply(w, http.StatusOK, InviteMade{Name: ask.Name, Path: "/report/" + token, Listener: at})
}

func (n *Node) deleteInvite(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("name")
	switch err := n.invites.End(name, time.Now()); {
	case errors.Is(err, invite.ErrUnknown):
		refuse(w, http.StatusNotFound, err)
		return
	case err != nil:
		refuse(w, http.StatusInternalServerError, err)
		return
	}
	n.logSpoken(r, "an observer's link has ended", slog.String("observer", name))
	list, err := n.restingOn(form.InvitedSensor(name))
	if err != nil {
		refuse(w, http.StatusInternalServerError,
			fmt.Errorf("the link is revoked, but the verdicts that rest on it cannot be listed: %w", err))
		return
	}
	reply(w, http.StatusOK, InviteEnded{Name: name, Verdicts: list})
}

// restingPage is how many verdicts are looked at together.
const restingPage = 1000

// restingOn lists the FINAL verdicts whose incidents cite one of this nation's sensors.
func (n *Node) restingOn(sensor treaty.SensorID) ([]RestingVerdict, error) {
	out := []RestingVerdict{}
	cites := citedSensors{
		node: n, sensor: sensor, pseudonym: n.pseudonyms.Of(sensor), store: kept.Open(n.member.DB()),
		seals: map[treaty.Hash]map[uint32]bool{},
	}
	for to := n.observer.Indexed(); ; {
		page, err := n.observer.Recent(0, to, 0, restingPage)
		if err != nil {
			return nil, err
		}
		var found []RestingVerdict
		for _, v := range page {
			count, err := cites.of(v.Verdict.Incident)
			if err != nil {
				return nil, err
			}
			if count > 0 {
				found = append(found, RestingVerdict{v.ID, v.Verdict.Outcome, v.Verdict.Summary, count})
			}
		}
		out = append(found, out...)
		if len(page) < restingPage {
			return out, nil
		}
		to = page[0].Index
	}
}

// citedSensors counts what incidents cite of one sensor. What this nation no longer has counts as another's.
type citedSensors struct {
	node              *Node
	sensor, pseudonym treaty.SensorID // earlier versions sealed the name
	store             *kept.Store
	seals             map[treaty.Hash]map[uint32]bool // by seal, which detections are the sensor's
}

func (c *citedSensors) of(incident treaty.Hash) (count int, err error) {
	r, err := c.record(incident)
	if err != nil || r == nil || r.Incident == nil {
		return 0, err
	}
	for _, cite := range r.Incident.Cites {
		theirs, known := c.seals[cite.Seal]
		if !known {
			if theirs, err = c.inSeal(cite.Seal); err != nil {
				return 0, err
			}
			c.seals[cite.Seal] = theirs
		}
		for _, i := range cite.Indexes {
			if theirs[i] {
				count++
			}
		}
	}
	return count, nil
}

func (c *citedSensors) inSeal(id treaty.Hash) (map[uint32]bool, error) {
	r, err := c.record(id)
	if err != nil || r == nil || r.Seal == nil || r.Nation != c.node.cfg.Nation {
		return nil, err
	}
	b, err := c.store.Batch(r.Seal)
	if errors.Is(err, kept.ErrNotKept) || errors.Is(err, kept.ErrGone) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	out := map[uint32]bool{}
	for i := range b.Detections {
		if s := b.Detections[i].Sensor; s == c.sensor || s == c.pseudonym {
			out[uint32(i)] = true
		}
	}
	return out, nil
}

// record reads a record of the ledger; nil: it is none.
func (c *citedSensors) record(id treaty.Hash) (*treaty.Record, error) {
	l := c.node.member.Ledger()
	i, final, ok := l.Find(id)
	if !ok || !final {
		return nil, nil
	}
	e, err := l.Entry(i)
	if err != nil || treaty.IsDerived(e) {
		return nil, err
	}
	return c.node.cfg.Net.ParseRecord(e)
}
