package promise

import (
	"context"
	"maps"
	"slices"
	"time"

	"truceline/internal/sleep"
	"truceline/testnet/sim/internal/access"
	"truceline/treaty"
)

// Audit checks the whole ceasefire. The faults must have healed, and the sensors and the simulated people must have
// finished.
func (c *Checker) Audit(ctx context.Context) { c.withLedgers(ctx, c.audit) }

// AuditAfterRestart repeats the checks whose results a power cut must not change.
func (c *Checker) AuditAfterRestart(ctx context.Context) {
	c.readings, c.downloads = nil, nil
	c.awaitHistory(ctx)
	c.withLedgers(ctx, func(ctx context.Context, all ledgers) {
		c.checkInnocence(all)
		c.checkMovements(all)
		c.checkAccounts(ctx, all)
		c.checkDurability(ctx, all)
		c.expectSourceAlarms(ctx, all, c.readCorrections(all))
	})
}

// awaitHistory waits until all sites list the events of all accords, for at most as long as reconnecting may take. A
// nation that joined later shows its copy of a recent ledger only after its peers have confirmed that it is current.
func (c *Checker) awaitHistory(ctx context.Context) {
	refuses := func(k treaty.Nation) bool {
		_, err := c.tools.GetPublic(ctx, k, "/v1/events?limit=1&from="+c.plot.Start.Date())
		return err != nil
	}
	deadline := now().Add(reconnectWithin)
	for len(c.plot.Accords) > 1 && now() < deadline && slices.ContainsFunc(c.honest(), refuses) {
		time.Sleep(2 * time.Second)
	}
}

// withLedgers runs a check of all ledgers. A deadline may still pass, and add a verdict or end a consultation.
// Pages that were read before and after it would then differ, so the check begins again.
func (c *Checker) withLedgers(ctx context.Context, check func(context.Context, ledgers)) {
	for {
		c.awaitPublication(ctx)
		newest, outcomes, readings := c.newestVerdicts(ctx), maps.Clone(c.outcomes), c.readings
		states := c.consultationStates(ctx)
		if all := c.readLedgers(ctx); all != nil {
			check(ctx, all)
		}
		if slices.Equal(newest, c.newestVerdicts(ctx)) && slices.Equal(states, c.consultationStates(ctx)) {
			return
		}
		c.outcomes, c.readings = outcomes, readings
	}
}

// awaitPublication waits until the public sites show the ledger's newest verdict, for at most as long as that may take.
func (c *Checker) awaitPublication(ctx context.Context) {
	for deadline := now().Add(publishedWithin); now() < deadline; {
		if len(slices.Compact(c.newestVerdicts(ctx))) == 1 || !sleep.For(ctx, 5*time.Second) {
			return
		}
	}
}

// newestVerdicts returns the id of each honest node's newest verdict, in its ledger and on its public site.
func (c *Checker) newestVerdicts(ctx context.Context) (ids []treaty.Hash) {
	for _, k := range c.honest() {
		ids = append(ids, NewestVerdict(c.tools.GetPublic(ctx, k, NewestPath)),
			NewestVerdict(c.tools.GetLedger(ctx, k, c.plot.InForce(now()).Net.Digest, NewestPath)))
	}
	return ids
}

// consultationStates returns the state of each consultation on the site whose routes the checker reads.
func (c *Checker) consultationStates(ctx context.Context) []struct{ State treaty.ConsultationState } {
	list, _ := access.JSON[struct {
		Consultations []struct{ State treaty.ConsultationState }
	}](c.tools.GetPublic(ctx, c.newcomer(), "/v1/consultations"))
	return list.Consultations
}

// readLedgers returns nil if a ledger cannot be read.
func (c *Checker) readLedgers(ctx context.Context) (all ledgers) {
	for _, a := range c.plot.Accords {
		if a.Fails {
			continue
		}
		l := c.readLedger(ctx, a)
		if l == nil {
			return nil
		}
		all = append(all, l)
	}
	return all
}

func (c *Checker) audit(ctx context.Context, all ledgers) {
	c.notices = noticesIn(all)
	c.checkInnocence(all)
	c.checkBreaches(all)
	c.checkAttack(all)
	c.checkMovements(all)
	c.checkConsent(all)
	c.checkDurability(ctx, all)
	if c.plot.Brief != nil {
		c.auditBrief(ctx, all)
		return
	}
	c.checkGuarantee(ctx, all)
	c.checkAccounts(ctx, all)
	c.checkRoutes(ctx, all)
	c.checkPostQuantum(ctx, all)
}

// honest returns the honest members of the accord in force.
func (c *Checker) honest() []treaty.Nation { return c.plot.Honest(c.plot.InForce(now())) }

// Proved records the result of exporting or verifying a proof, or of answering a consultation. An error counts as a
// violation of the promise Proof. Proved reports whether err is nil.
func (c *Checker) Proved(what string, err error) bool {
	return c.expect(Proof, err == nil, now(), "%s: %v", what, err)
}
