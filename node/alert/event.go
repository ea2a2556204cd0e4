package alert

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"strings"
	"time"
)

// event is a CloudEvent 1.0 in its JSON format.
type event struct {
	SpecVersion     string    `json:"specversion"`
	ID              string    `json:"id"`
	Source          string    `json:"source"`
	Type            string    `json:"type"`
	Subject         string    `json:"subject,omitempty"`
	Time            time.Time `json:"time"`
	DataContentType string    `json:"datacontenttype"`
	Data            data      `json:"data"`
}

// data is an event's payload.
type data struct {
	Condition
	Nation   string `json:"nation"`
	Exercise bool   `json:"exercise"`
	// Over is set if the condition has ended.
	Over bool `json:"over"`
}

// typeOf returns an event's type, such as truceline.finality, or truceline.finality.over for the condition's end.
func typeOf(k Kind, over bool) string {
	if over {
		return "truceline." + string(k) + ".over"
	}
	return "truceline." + string(k)
}

// Trial returns a test event.
func Trial(nation string) []byte {
	c := Config{Source: "/truceline/trial/" + nation, Nation: nation}
	_, raw := c.event(Condition{
		Kind: "trial", Class: News, What: "this is a test: alerts of this node arrive here",
		Do: "nothing",
	}, false, time.Now())
	return raw
}

// maxWhat bounds an event's description, in bytes.
const maxWhat = 2000

func (c *Config) event(k Condition, over bool, now time.Time) (id string, raw json.RawMessage) {
	var b [16]byte
	_, _ = rand.Read(b[:]) // never fails
	id = hex.EncodeToString(b[:])
	k.What = strings.ToValidUTF8(k.What[:min(len(k.What), maxWhat)], "\uFFFD")
	if over {
		prefix := "over: "
		if k.Class == Task { // its cause, such as an incursion, can outlast the alarm
			prefix = "no longer listed: "
		}
		k.What, k.Do, k.Until = prefix+k.What, "", time.Time{}
	}
	raw, err := json.Marshal(event{
		SpecVersion: "1.0", ID: id, Source: c.Source, Type: typeOf(k.Kind, over), Subject: k.About, Time: now.UTC(),
		DataContentType: "application/json", Data: data{k, c.Nation, c.Exercise, over},
	})
	if err != nil {
		panic("alert: encode event: " + err.Error()) // plain data always encodes
	}
	return id, raw
}
