package accordfile

import (
	"go.yaml.in/yaml/v3"

	"truceline/treaty"
)

// accordDoc is the YAML form of an accord. Its fields have the same names as the fields of Accord, so that the function
// `fill` can copy between the two by name. docs/reference/accord.md is generated from the comments on the fields.
type accordDoc struct {
	// The name that pages and reports show.
	Name string `yaml:"name"`
	// With the digest, it names the ledger. `truceline/1` suffices. Only an exercise's origin begins with `EXERCISE`.
	Origin string `yaml:"origin"`
	// The accord's number in its succession, from 1.
	Epoch uint32 `yaml:"epoch"`
	// Makes the accord an exercise: detections count even if they are not REAL, and every verdict is marked.
	Exercise bool `yaml:"exercise,omitempty"`
	// When the accord comes into force.
	Founded docTime `yaml:"founded"`
	// The predecessor's digest, which `accord amend` writes.
	Follows docHash `yaml:"follows,omitempty"`
	// The 4 to 40 nations, which `accord draft` takes from their cards.
	Members []docMember `yaml:"members,omitempty"`
	// The two parties. Without `holds`, the first is to the left of each line.
	Parties []docParty `yaml:"parties"`
	// The contact line in each period, and any borders.
	Lines []docLine `yaml:"lines"`
	// In the template of a first accord: the watchers of all stretches that name none. Default: all members, if there
	// are at most six.
	LineWatchers []treaty.Nation `yaml:"watchers,omitempty"`
	// Areas that clauses and notices can name.
	Zones []docZone `yaml:"zones,omitempty"`
	// The kinds of weapon that clauses can name, each defined by classes and a range of calibres.
	Weapons []docWeapon `yaml:"weapons,omitempty"`
	// Deprecated: Stored accords have this key, but it affects no finding.
	Flights []docFlight `yaml:"flights,omitempty"`
	// The forbidden acts.
	Clauses []docClause `yaml:"clauses"`
	// Deadlines and thresholds. `accord init` writes the usual values.
	Policy docPolicy `yaml:"policy"`

	GuaranteeTerms `yaml:",inline"`

	// For each language, the texts of `parties`, `stretches`, `zones` and `clauses` by id. The `guarantee` has the id
	// `text`.
	Languages docTranslations `yaml:"translations,omitempty"`
}

type docMember struct {
	// The ISO 3166-1 alpha-3 code.
	Nation treaty.Nation `yaml:"nation"`
	// The nation's name.
	Name string `yaml:"name"`
	// The nation's public keys.
	Keys []docKey `yaml:"keys"`
}

type docKey struct {
	// What the key signs.
	Role docEnum[treaty.KeyRole, *treaty.KeyRole] `yaml:"role"`
	// The signature algorithm.
	Kind docEnum[treaty.KeyKind, *treaty.KeyKind] `yaml:"kind"`
	// The key in hexadecimal or base64.
	Public docBytes `yaml:"public"`
}

type docParty struct {
	// The party's short code in verdicts and filters, up to 8 bytes.
	Code treaty.Party `yaml:"code"`
	// The party's name.
	Name string `yaml:"name"`
	// A place that the party holds, well behind the line. It decides which side is whose, and is not signed.
	Holds docPlace `yaml:"holds,omitempty"`
}

type docLine struct {
	// When the line comes into force.
	From docTime `yaml:"from"`
	// When the line ceases to be in force. Default: never.
	Until docTime `yaml:"until,omitempty"`
	// The uncertainty of the drawn line, as one standard deviation.
	SigmaMm docLength `yaml:"sigma"`
	// Makes the line this party's border or coast.
	BorderOf treaty.Party `yaml:"border_of,omitempty"`
	// For each party's code, a place that replaces the party's `holds` for this line.
	Holds    map[treaty.Party]docPlace `yaml:"holds,omitempty"`
	docShape `yaml:",inline"`
}

type docZone struct {
	// The id by which clauses and notices name the zone.
	ID string `yaml:"id"`
	// The name that pages show.
	Name string `yaml:"name"`
	// The zone's purpose. Neither party holds a `buffer`.
	Kind docEnum[treaty.ZoneKind, *treaty.ZoneKind] `yaml:"kind"`
	// The party to which the zone applies. Default: both.
	Party treaty.Party `yaml:"party,omitempty"`
	// When the zone comes into force.
	From docTime `yaml:"from"`
	// When the zone ceases to be in force. Default: never.
	Until docTime `yaml:"until,omitempty"`
	// A strip that moves with the contact line, instead of `geometry` or `file`.
	Band     *docBand `yaml:"band,flow,omitempty"`
	docWatch `yaml:",inline"`
	docShape `yaml:",inline"`
}

// docBand defines a zone as a strip along the contact line, instead of as a polygon.
type docBand struct {
	// The distance from the line to the strip's inner edge. Default: 0.
	FromMm docLength `yaml:"from,omitempty"`
	// The distance from the line to the strip's outer edge.
	ToMm docLength `yaml:"to"`
}

// docShape is the shape of a line or zone: inline GeoJSON, or the name of a file.
type docShape struct {
	// The shape in WGS 84: a LineString for a line, a Polygon for a zone.
	Geometry yaml.Node `yaml:"geometry,omitempty"`
	// A GeoJSON or KML file, instead of `geometry`.
	File string `yaml:"file,omitempty"`
}

type docClause struct {
	// The clause's number. `"2.1"` is a subclause of `"2"`.
	ID treaty.ClauseID `yaml:"id"`
	// The wording that verdicts quote.
	Text string `yaml:"text"`
	// The forbidden act. Firing also counts as presence, and a crossing as movement.
	Act docEnum[treaty.Act, *treaty.Act] `yaml:"act"`
	// Makes a party responsible for strikes that come from its ground. Such verdicts have `basis: presumed`.
	By docEnum[treaty.Blame, *treaty.Blame] `yaml:"by,omitempty"`
	// The forbidden classes. A clause on passages or strikes that lists no classes or weapons covers everything that
	// flies.
	Classes []docEnum[treaty.EventClass, *treaty.EventClass] `yaml:"classes,flow,omitempty"`
	// The ids of forbidden `weapons`, in addition to the classes.
	Weapons []string `yaml:"weapons,flow,omitempty"`
	// The zones in which the clause applies. For fire and a `protected` zone, the landing decides.
	Zones []string `yaml:"zones,flow,omitempty"`
	// The clause applies within this distance of the line. Without this key and `zones`, it applies everywhere.
	WithinMm docLength `yaml:"within,omitempty"`
	// The ids of exercise zones in which the act is allowed without notice.
	ExceptIn []string `yaml:"except_in,flow,omitempty"`
	// Exceptions, at most one of each kind.
	Exceptions []docException `yaml:"except,omitempty"`
	// The gravity of a breach, 0 to 5. If an act breaks two clauses at the same level of numbering, the verdict names
	// the more severe.
	Severity uint32 `yaml:"severity"`
	// The clause applies to acts from this time on.
	From docTime `yaml:"from"`
	// The clause applies to acts before this time. Default: no end.
	Until docTime `yaml:"until,omitempty"`
}

type docWeapon struct {
	// The id by which clauses name the weapon.
	ID string `yaml:"id"`
	// The weapon's name.
	Name string `yaml:"name"`
	// The classes that count as this weapon.
	Classes []docEnum[treaty.EventClass, *treaty.EventClass] `yaml:"classes,flow"`
	// The smallest calibre included: `100mm` means 100 mm and more.
	FromMm docCalibre `yaml:"calibre_from,omitempty"`
	// The smallest calibre that is too large: `121mm` means up to 120 mm.
	BelowMm docCalibre `yaml:"calibre_below,omitempty"`
}

type docFlight struct {
	Kind         docEnum[treaty.FlightKind, *treaty.FlightKind] `yaml:"kind"`
	OpenForNs    docDuration                                    `yaml:"open_for"`
	OpenWithinMm docLength                                      `yaml:"open_within,omitempty"`
}

type docException struct {
	// The kind of exception. All but `air_defence` need either `notice_ahead` or `notice_after`.
	Kind docEnum[treaty.ExceptionKind, *treaty.ExceptionKind] `yaml:"kind"`
	// The ids of the zones in which the exception applies. Default: wherever the clause does.
	Zones []string `yaml:"zones,flow,omitempty"`
	// The notice must precede the act by this long, at most 30d.
	AheadNs docDuration `yaml:"notice_ahead,omitempty"`
	// The notice may follow the act by this long, at most 30d. Required for `return_fire`.
	AfterNs docDuration `yaml:"notice_after,omitempty"`
}

type docPolicy struct {
	// The period whose detections a nation seals together: 100ms to 1m.
	WindowNs docDuration `yaml:"window"`
	// The shortest wait between a window's end and revealing its detections: 100ms to 1m.
	GraceNs docDuration `yaml:"grace"`
	// How often a nation seals even without detections: up to 1h.
	HeartbeatNs docDuration `yaml:"heartbeat"`
	// An incident without a quorum becomes INCONCLUSIVE after this long: up to 24h.
	DeadlineNs docDuration `yaml:"deadline"`
	// Late evidence can amend a verdict for this long: up to 30d.
	HorizonNs docDuration `yaml:"horizon"`
	// The probability that a breach needs: above 50%.
	MinLikelihood docPPM `yaml:"min_likelihood"`
	// Likewise for each of its factors, such as weapon and side.
	MinFactor docPPM `yaml:"min_factor"`
	// The result is INCONCLUSIVE within this margin of either threshold: up to 10%.
	Guard docPPM `yaml:"guard"`
	// The minimum of e, the number of nations that may lie about an event.
	Resilience uint32 `yaml:"resilience,omitempty"`
	// The number of nations that a finding needs if all used one kind of sensor: 2 or more.
	OneModalityNations uint32 `yaml:"one_modality_nations"`
	// The distance that a seismic P wave travels in a second: 2km to 9km, right to 4 %. Default: 6.5km.
	PWaveMm docLength `yaml:"p_wave,omitempty"`
	// Likewise for an S wave: 0.4 to 0.7 of `p_wave`. Set both keys or neither. Default: 3.75km.
	SWaveMm docLength `yaml:"s_wave,omitempty"`
	// The protocol version (docs/DATA.md#rules). Default: the newest in the template of a first accord, and otherwise 0.
	Rules uint32 `yaml:"rules,omitempty"`
	// What the public can read. Default: `findings` in the template of a first accord, and otherwise `everything`.
	Publish docEnum[treaty.Publish, *treaty.Publish] `yaml:"publish,omitempty"`
}
