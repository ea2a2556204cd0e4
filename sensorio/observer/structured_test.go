package observer

import (
	"strings"
	"testing"
	"time"

	"truceline/internal/messages"
	"truceline/sensorio"
	"truceline/treaty"
)

// Would catch a weapon that is taken for fire because it was seen, and a doubt or a rumour that accuses somebody.
func TestStructuredReport(t *testing.T) {
	for cells, want := range map[string]string{
		"what=Howitzer; observation=seen":                                   "ARTILLERY standing",
		"what=гаубиця; observation=Бачив; certainty=Точно":                  "ARTILLERY standing",
		"what=Panzer; observation=gesehen; fire=feuert nicht":               "TANK standing",
		"description=2 self-propelled 152mm howitzers; observation=Saw":     "ARTILLERY standing",
		"weapon=MLRS; observation=Saw":                                      "ROCKET_ARTILLERY standing",
		"what=tank; observation=Saw; text=destroyed":                        "UNDETERMINED",
		"what=tank; observation=Saw; certainty=unsure":                      "UNDETERMINED",
		"description=tank?; observation=Saw":                                "UNDETERMINED",
		"what=tank; observation=Heard":                                      "VEHICLE",
		"description=mortar fire; observation=Saw":                          "EXPLOSION",
		"description=Shelling; observation=Heard":                           "EXPLOSION",
		"description=heavy machine-gun fire; observation=Heard":             "BURST",
		"what=moździerz; fire=wystrzał; observation=słyszałem":              "MORTAR",
		"what=mortier; fire=départ; observation=vu":                         "LAUNCH",
		"what=миномет; fire=прилёт; observation=слышал":                     "IMPACT",
		"what=mortar; fire=outgoing; observation=Heard; certainty=probable": "EXPLOSION",
		"what=mortar; fire=outgoing; observation=Heard; text=or an impact":  "EXPLOSION",
		"what=mortar; fire=outgoing; observation=Heard; source=told":        "UNDETERMINED without a direction",
		"what=catapult; observation=Saw":                                    `what: "catapult": use one of explosion, artillery`,
	} {
		r := map[string]string{"observer": "post 1", "lat": "47.5", "lon": "36", "datetime": "2027-02-03 14:05Z", "direction": "NW"}
		for cell := range strings.SplitSeq(cells, "; ") {
			column, value, _ := strings.Cut(cell, "=")
			r[column] = value
		}
		c := Decoder{Mode: treaty.ModeExercise, Trust: treaty.TrustManual, Watch: time.Second, PositionMm: 1000}
		ds, err := c.Decode(sensorio.Raw{Bytes: Message(r)})
		if err != nil {
			if !strings.Contains(err.Error(), want) || !strings.Contains(want, ":") {
				t.Errorf("%s: %v, want %s", cells, err, want)
			}
			continue
		}
		got := ds[0].Class.String()
		if ds[0].NotFiring {
			got += " standing"
		}
		if ds[0].Human.Azimuth == nil {
			got += " without a direction"
		}
		if got != want {
			t.Errorf("%s: %s, want %s", cells, got, want)
		}
	}
}

// Would catch a term that means one value in one language and another value in another.
func TestTermsOfAllLanguages(t *testing.T) {
	for column, values := range choices {
		for _, value := range values {
			for _, l := range messages.Languages() {
				w, _ := messages.In(l.Code)
				key := "report." + column + "." + value
				for term := range strings.SplitSeq(w.Text(key), ",") {
					if got, err := choice(column, term); got != value || !w.Has(key) {
						t.Errorf("%s, %s: %q is %q, %v", l.Code, key, term, got, err)
					}
				}
			}
		}
	}
}
