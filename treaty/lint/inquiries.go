package lint

import (
	"time"

	"truceline/treaty"
)

// shortHearing is the minimum time that a party needs to learn of an inquiry and reply.
const shortHearing = 6 * time.Hour

// inquiries checks the accord's terms for inquiries: a breach can be found, the accused has time to reply, and the
// descriptions of exhibits are not public.
func (l *linter) inquiries() {
	t, n := l.a.Inquiries, len(l.a.Members)
	if t == nil {
		return
	}
	if honest := n - treaty.Faulty(n); n > 0 && int(t.Sources) > honest {
		l.add(Error, "inquiry-sources", "inquiries", "lower sources",
			"a breach needs files from %d nations, but only %d of the %d are sure to cooperate", t.Sources, honest, n)
	}
	if t.Hearing() < shortHearing {
		l.add(Warning, "inquiry-hearing", "inquiries", "raise hearing, for example to 24h",
			"an accused party has only %s to reply", treaty.SpanWords(t.Hearing()))
	}
	if t.UrgentHearing() < min(t.Hearing(), shortUrgentHearing) {
		l.add(Warning, "inquiry-hearing", "inquiries", "raise urgent_hearing, for example to 1h",
			"a party accused of a major incursion has only %s to reply", treaty.SpanWords(t.UrgentHearing()))
	}
	if l.a.Exercise && !l.a.Policy.HasPublicLog() && !mayShowInquiries(l.a) {
		l.add(Warning, "inquiry-public", "inquiries", "write `publish: findings` in the policy", publicInquiries)
	}
}

const publicInquiries = "the ledger is public, so everybody can read requests and the descriptions of exhibits, " +
	"such as a photographer's position"

// mayShowInquiries reports whether a public ledger is no mistake in an accord with inquiries. An exercise may show
// its ledger, and cannot forbid incursions without inquiries.
func mayShowInquiries(a *treaty.Accord) bool { return a.Exercise && a.Forbids(treaty.ActIncursion) }
