package accuracy

import (
	"context"
)

// referenceNights is the number of reference nights played at the default sample size.
const referenceNights = 10

// reference measures the reference night.
func reference(ctx context.Context, r *run) ([]Row, error) {
	nights, err := playNights(ctx, r, r.scaled(referenceNights), ReferenceNight)
	if err != nil {
		return nil, err
	}
	wrong, onNothing, dropped := nights.errors()
	return append(nights.outcomes(),
		nights.attributed("guns, rockets and mortars", gunKind, rocketKind, mortarKind).atLeast(85),
		nights.share("single rounds named", func(c *nightCount) part { return c.singles }).reported(),
		nights.missions().reported(),
		nights.attributed("drone strikes", droneStrikeKind).atLeast(85),
		nights.attributed("missiles and glide bombs", munitionKind).atLeast(95),
		wrong.atMost(0), nights.misplaced(), onNothing.atMost(1), dropped.reported(),
	), nil
}
