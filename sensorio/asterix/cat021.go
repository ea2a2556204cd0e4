package asterix

// cat021 returns the data items of category 021, ADS-B Target Reports: the positions that aircraft broadcast. It
// follows edition 2.6 of 21 December 2021, and adds the validation state (VALSTATE) of edition 2.7.
func cat021() []item {
	return []item{
		fixedItem("010", "SAC:8 SIC:8"),
		extendedItem(
			"040",
			"ATP:3 ARC:2 RC RAB "+
				"DCR GBS SIM TST SAA CL:2 "+
				"_ LLC IPC NOGO CPR LDPJ RCF "+
				"TBC/EP TBC/VAL:6 "+
				"MBC/EP MBC/VAL:6",
		),
		fixedItem("161", "_:4 TRNUM:12"),
		fixedItem("015", ":8"),
		fixedItem("071", ":24"),             // time of day in 1/128 s, like all times in this category
		fixedItem("130", "LAT:24s LON:24s"), // units of 180/2^23 degree
		fixedItem("131", "LAT:32s LON:32s"), // units of 180/2^30 degree
		fixedItem("072", ":24"),
		fixedItem("150", "IM AS:15"),
		fixedItem("151", "RE TAS:15"),
		fixedItem("080", ":24"),
		fixedItem("073", ":24"),
		fixedItem("074", "FSI:2 TOMRP:30"),
		fixedItem("075", ":24"),
		fixedItem("076", "FSI:2 TOMRV:30"),
		fixedItem("140", ":16s"), // height above the ellipsoid in units of 6.25 ft
		extendedItem(
			"090",
			"NUCRNACV:3 NUCPNIC:4 "+
				"NICBARO SIL:2 NACP:4 "+
				"_:2 SILS SDA:2 GVA:2 "+
				"PIC:4 _:3 "+
				"_:2 VALSTATE/EP VALSTATE/VAL:2 _:2",
		),
		fixedItem("210", "_ VNS VN:3 LTT:3"),
		fixedItem("070", "_:4 MODE3A:12"),
		fixedItem("230", ":16s"),
		fixedItem("145", ":16s"),
		fixedItem("152", ":16"),
		fixedItem("200", "ICF LNAV ME PS:3 SS:2"),
		fixedItem("155", "RE BVR:15s"),
		fixedItem("157", "RE GVR:15s"),
		fixedItem("160", "RE GS:15 TA:16"),
		fixedItem("165", "_:6 TAR:10s"),
		fixedItem("077", ":24"),
		fixedItem("170", ":48"),
		fixedItem("020", ":8"),
		compoundItem("220", fixedItem("WS", ":16"), fixedItem("WD", ":16"), fixedItem("TMP", ":16s"),
			fixedItem("TRB", ":8")),
		fixedItem("146", "SAS S:2 ALT:13s"),
		fixedItem("148", "MV AH AM ALT:13s"),
		compoundItem(
			"110", extendedItem("TIS", "NAV NVB _:5"),
			repetitiveItem("TID", "TCA NC TCPN:6 ALT:16s LAT:24s LON:24s PT:4 TD:2 TRA TOA TOV:24 TTR:16"),
		),
		fixedItem("016", ":8"),
		fixedItem("008", "RA TC:2 TS ARV CDTIA NOTTCAS SA"),
		extendedItem("271", "_:2 POA CDTIS B2LOW RAS IDENT LW:4 _:3"),
		fixedItem("132", ":8s"),
		repetitiveItem("250", ":64"),
		fixedItem("260", "TYP:5 STYP:3 ARA:14 RAC:4 RAT MTE TTI:2 TID:26"),
		fixedItem("400", ":8"),
		octetSubfields("295", "AOS TRD M3A QI TI1 MAM GH FL SAL FSA AS TAS MH BVR GVR GV TAR TI2 TS MET ROA ARA SCC"),
		{},
		{},
		{},
		{},
		{},
		explicitItem("RE"),
		explicitItem("SP"),
	}
}
