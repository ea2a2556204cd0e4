package treaty

import "gopkg.in/yaml.v3"

// accordDoc is the accord file. Its fields have the names of Accord's, so that fill can copy between the two.
// docs/reference/accord.md is generated from the comments on the fields.
type accordDoc struct {
	// The name that pages and reports show.
	Name string `yaml:"name"`
	// The ledger's unique name, such as `line.example/1`. Only an exercise's origin begins with `EXERCISE`.
	Origin string `yaml:"origin"`
	// The accord's number in its succession, from 1.
	Epoch uint32 `yaml:"epoch"`
	// Counts detections that are not REAL, and marks every verdict as an exercise.
	Exercise bool `yaml:"exercise,omitempty"`
	// When the accord comes into force.
	Founded docTime `yaml:"founded"`
	// The predecessor's digest, which `accord amend` writes.
	Follows docHash `yaml:"follows,omitempty"`
	// The 4 to 40 nations, which `accord draft` takes from their cards.
	Members []docMember `yaml:"members,omitempty"`
	// Exactly two. The first holds the left side of each line.
	Parties []docParty `yaml:"parties"`
	// The contact line in each period, and any borders.
	Lines []docLine `yaml:"lines"`
	// Areas that clauses and notices can name.
	Zones []docZone `yaml:"zones,omitempty"`
	// Classes narrowed by calibre, which clauses can name.
	Weapons []docWeapon `yaml:"weapons,omitempty"`
	// Obsolete. It affects no finding.
	Flights []docFlight `yaml:"flights,omitempty"`
	// The forbidden acts.
	Clauses []docClause `yaml:"clauses"`
	// Deadlines, thresholds and the protocol version. The usual values are those of `accord init`.
	Policy docPolicy `yaml:"policy"`

	GuaranteeTerms `yaml:",inline"`

	// For each language, the texts of `parties`, `stretches`, `zones` and `clauses` by id. From rules 2.
	// From rules 4 also `guarantee`, with the id `text`.
	Languages docTranslations `yaml:"translations,omitempty"`
}

type docMember struct {
	// The ISO 3166-1 alpha-3 code.
	Nation Nation `yaml:"nation"`
	// The nation's name.
	Name string `yaml:"name"`
	// Its public keys.
	Keys []docKey `yaml:"keys"`
}

type docKey struct {
	// What the key signs.
	Role docEnum[KeyRole, *KeyRole] `yaml:"role"`
	// The signature algorithm.
	Kind docEnum[KeyKind, *KeyKind] `yaml:"kind"`
	// The key in hexadecimal or base64.
	Public docBytes `yaml:"public"`
}

type docParty struct {
	// The code in verdicts and filters, up to 8 bytes.
	Code Party `yaml:"code"`
	// The party's name.
	Name string `yaml:"name"`
}

type docLine struct {
	// When the line comes into force.
	From docTime `yaml:"from"`
	// When it ends. Default: never.
	Until docTime `yaml:"until,omitempty"`
	// The uncertainty of the drawn line, as one standard deviation.
	SigmaMm docLength `yaml:"sigma"`
	// Makes the line this party's border or coast. From rules 2.
	BorderOf Party `yaml:"border_of,omitempty"`
	docShape `yaml:",inline"`
}

type docZone struct {
	// The id in clauses and notices.
	ID string `yaml:"id"`
	// The name that pages show.
	Name string `yaml:"name"`
	// The zone's purpose. Neither party holds a `buffer`.
	Kind docEnum[ZoneKind, *ZoneKind] `yaml:"kind"`
	// The party that the zone binds. Default: both.
	Party Party `yaml:"party,omitempty"`
	// When the zone comes into force.
	From docTime `yaml:"from"`
	// When it ends. Default: never.
	Until docTime `yaml:"until,omitempty"`
	// A strip that moves with the line, instead of `geometry` or `file`.
	Band     *docBand `yaml:"band,flow,omitempty"`
	docWatch `yaml:",inline"`
	docShape `yaml:",inline"`
}

// docBand is a strip along the line, instead of a shape.
type docBand struct {
	// The distance of its inner edge from the line. Default: 0.
	FromMm docLength `yaml:"from,omitempty"`
	// The distance of its outer edge.
	ToMm docLength `yaml:"to"`
}

// docShape is GeoJSON, inline or the name of a file.
type docShape struct {
	// The shape in WGS 84: a LineString for a line, a Polygon for a zone.
	Geometry yaml.Node `yaml:"geometry,omitempty"`
	// A GeoJSON or KML file, instead of `geometry`.
	File string `yaml:"file,omitempty"`
}

type docClause struct {
	// The clause's number. `"2.1"` refines `"2"`.
	ID ClauseID `yaml:"id"`
	// The wording that verdicts quote.
	Text string `yaml:"text"`
	// The forbidden act. Fire implies presence, and a crossing implies movement. Passages and strikes need rules 2.
	Act docEnum[Act, *Act] `yaml:"act"`
	// Makes a party answer for strikes from its ground, with `basis: presumed`. From rules 3.
	By docEnum[Blame, *Blame] `yaml:"by,omitempty"`
	// The forbidden classes. A passage or strike without classes or weapons covers everything that flies.
	Classes []docEnum[EventClass, *EventClass] `yaml:"classes,flow,omitempty"`
	// The ids of forbidden `weapons`, in addition to the classes.
	Weapons []string `yaml:"weapons,flow,omitempty"`
	// The ids of the zones in which the clause applies.
	Zones []string `yaml:"zones,flow,omitempty"`
	// The distance from the line within which it applies. Without this and `zones` it applies everywhere.
	WithinMm docLength `yaml:"within,omitempty"`
	// The ids of exercise zones in which the act is allowed without notice.
	ExceptIn []string `yaml:"except_in,flow,omitempty"`
	// Exceptions, at most one of each kind.
	Exceptions []docException `yaml:"except,omitempty"`
	// 0 to 5. Of two clauses at the same depth, a verdict names the more severe.
	Severity uint32 `yaml:"severity"`
	// The clause applies to acts from this time on.
	From docTime `yaml:"from"`
	// It applies to acts before this time. Default: no end.
	Until docTime `yaml:"until,omitempty"`
}

type docWeapon struct {
	// The id in clauses.
	ID string `yaml:"id"`
	// The weapon's name.
	Name string `yaml:"name"`
	// The classes that it includes.
	Classes []docEnum[EventClass, *EventClass] `yaml:"classes,flow"`
	// `100mm` means 100 mm and more.
	FromMm docCalibre `yaml:"calibre_from,omitempty"`
	// `121mm` means up to 120 mm.
	BelowMm docCalibre `yaml:"calibre_below,omitempty"`
}

type docFlight struct {
	Kind         docEnum[FlightKind, *FlightKind] `yaml:"kind"`
	OpenForNs    docDuration                      `yaml:"open_for"`
	OpenWithinMm docLength                        `yaml:"open_within,omitempty"`
}

type docException struct {
	// The exception. All but `air_defence` need either `notice_ahead` or `notice_after`.
	Kind docEnum[ExceptionKind, *ExceptionKind] `yaml:"kind"`
	// The ids of the zones in which it applies. Default: wherever the clause does.
	Zones []string `yaml:"zones,flow,omitempty"`
	// The notice must precede the act by this long, at most 30d.
	AheadNs docDuration `yaml:"notice_ahead,omitempty"`
	// The notice may follow the act by this long, at most 30d. Required for `return_fire`.
	AfterNs docDuration `yaml:"notice_after,omitempty"`
}

type docPolicy struct {
	// The period whose detections a nation seals together: 100ms to 1m, usually 2s.
	WindowNs docDuration `yaml:"window"`
	// The shortest wait between a window's end and revealing its detections: 100ms to 1m, usually 2s.
	GraceNs docDuration `yaml:"grace"`
	// A nation without detections seals this often: up to 1h, usually 1m.
	HeartbeatNs docDuration `yaml:"heartbeat"`
	// An incident without a quorum becomes INCONCLUSIVE after this long: up to 24h, usually 2m.
	DeadlineNs docDuration `yaml:"deadline"`
	// Late evidence can amend a verdict for this long: up to 30d, usually 2h.
	HorizonNs docDuration `yaml:"horizon"`
	// The probability that a breach needs: above 50%, usually 95%.
	MinLikelihood docPPM `yaml:"min_likelihood"`
	// The probability that each factor of a breach needs, such as weapon and side: above 50%, usually 90%.
	MinFactor docPPM `yaml:"min_factor"`
	// The margin around both thresholds in which the result is INCONCLUSIVE: up to 10%, usually 0.5%.
	Guard docPPM `yaml:"guard"`
	// The minimum of e, the number of nations that may lie about an event.
	Resilience uint32 `yaml:"resilience,omitempty"`
	// The nations whose evidence a finding needs if all used one kind of sensor: 2 or more, usually 3.
	OneModalityNations uint32 `yaml:"one_modality_nations"`
	// The distance that a seismic P wave travels in a second: 2km to 9km. Default: 6.5km.
	PWaveMm docLength `yaml:"p_wave,omitempty"`
	// The same for an S wave: 0.4 to 0.7 of `p_wave`. Set both or neither. Default: 3.75km.
	SWaveMm docLength `yaml:"s_wave,omitempty"`
	// The protocol version (docs/DATA.md#rules). Without this key it is 0.
	Rules uint32 `yaml:"rules,omitempty"`
	// `findings` hides the sensors from the public, from rules 2. Default: `everything`.
	Publish docEnum[Publish, *Publish] `yaml:"publish,omitempty"`
}
