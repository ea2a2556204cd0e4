#!/bin/sh
# B blows up its own plant with a drone flown back over the line. The inquiry rebuts the presumed breach by A, and the
# consultation about A becomes VOID.
. "$(dirname "$0")/common.sh"

echo 'EXERCISE. The log of the flight controller begins at an airfield of B, and crosses the line twice.' >controller.txt
echo 'EXERCISE. We did not fly that drone.' >reply.txt

run testnet run --dir net --scenario false-flag || echo 'As expected, the presumption accuses the wrong party.'
verdict=$(first_id verdict list --from net/XAL --outcome BREACH --party A --clause 7)
run consultation list --from net/XAL

run inquiry open "$verdict" --dir net/XAL --question 'Whose drone struck the power plant?'
inquiry=$(first_id inquiry list --dir net/XAL)
run inquiry join "$inquiry" --dir net/XBO
run inquiry add "$inquiry" controller.txt --dir net/XBO --kind wreckage --producer 'Forensic laboratory' --yes
run inquiry add "$inquiry" reply.txt --dir net/XAL --kind submission --producer 'Northern side' --yes
run inquiry get "$inquiry" --dir net/XAL
run inquiry show "$inquiry" --dir net/XAL
run inquiry determine "$inquiry" --dir net/XAL --finding no-breach --exhibit controller.txt \
	--text 'The drone took off from an airfield of B, and struck a plant of B.'
conclude --outcome NO_BREACH
run consultation show "$(first_id consultation list --from net/XAL)" --from net/XAL
