#!/bin/sh
# A strike 150 km behind the line, which no sensor saw, becomes a BREACH and opens a consultation.
. "$(dirname "$0")/common.sh"

echo 'EXERCISE. Tail section of a missile, from a lot that was delivered to A. It came from the north.' >wreckage.txt
scene 'Imagery centre of XBO' 61.5 43.8 61.6 43.9 >scene.json

run inquiry open --dir net/XAL --place 43.85,61.55 --since "$now" --until "$now" \
	--question 'Who struck the railway station?'
inquiry=$(first_id inquiry list --dir net/XAL)
run inquiry join "$inquiry" --dir net/XBO
run inquiry add "$inquiry" wreckage.txt --dir net/XAL --kind wreckage --producer 'Ordnance team 2' \
	--time "$now" --place 43.85,61.55 --yes
run inquiry add "$inquiry" scene.json --dir net/XBO --yes
run inquiry get "$inquiry" --dir net/XAL --out exhibits
run inquiry show "$inquiry" --dir net/XAL
run inquiry determine "$inquiry" --dir net/XAL --finding breach --party A --clause 7 --class missile --time "$now" \
	--exhibit wreckage.txt --exhibit scene.json --text 'Only A has this lot, and the scene shows the fresh crater.'
conclude --outcome BREACH --party A --clause 7
run consultation show "$(first_id consultation list --from net/XAL)" --from net/XAL
