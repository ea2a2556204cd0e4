package attribution

import (
	"truceline/attribution/event"
	"truceline/attribution/judge"
	"truceline/attribution/sound"
)

// The types in the methods of Judge and Prepared. Each is documented at its definition.
type (
	Component = event.Component
	Event     = event.Event
	Evidence  = event.Evidence
	Memo      = judge.Memo
	Params    = sound.Params
)
