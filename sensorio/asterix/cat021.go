package asterix

// cat021 is ADS-B Target Reports, edition 2.6 of 21 December 2021, with the validation state of edition 2.7.
func cat021() []item {
	return []item{
		one("010", "SAC:8 SIC:8"),
		more(
			"040",
			"ATP:3 ARC:2 RC RAB "+
				"DCR GBS SIM TST SAA CL:2 "+
				"_ LLC IPC NOGO CPR LDPJ RCF "+
				"TBC/EP TBC/VAL:6 "+
				"MBC/EP MBC/VAL:6",
		),
		one("161", "_:4 TRNUM:12"),
		one("015", ":8"),
		one("071", ":24"),             // s/128 since midnight, as all times here
		one("130", "LAT:24s LON:24s"), // 180/2^23 degree
		one("131", "LAT:32s LON:32s"), // 180/2^30 degree
		one("072", ":24"),
		one("150", "IM AS:15"),
		one("151", "RE TAS:15"),
		one("080", ":24"),
		one("073", ":24"),
		one("074", "FSI:2 TOMRP:30"),
		one("075", ":24"),
		one("076", "FSI:2 TOMRV:30"),
		one("140", ":16s"), // 6.25 ft above the ellipsoid
		more(
			"090",
			"NUCRNACV:3 NUCPNIC:4 "+
				"NICBARO SIL:2 NACP:4 "+
				"_:2 SILS SDA:2 GVA:2 "+
				"PIC:4 _:3 "+
				"_:2 VALSTATE/EP VALSTATE/VAL:2 _:2",
		),
		one("210", "_ VNS VN:3 LTT:3"),
		one("070", "_:4 MODE3A:12"),
		one("230", ":16s"),
		one("145", ":16s"),
		one("152", ":16"),
		one("200", "ICF LNAV ME PS:3 SS:2"),
		one("155", "RE BVR:15s"),
		one("157", "RE GVR:15s"),
		one("160", "RE GS:15 TA:16"),
		one("165", "_:6 TAR:10s"),
		one("077", ":24"),
		one("170", ":48"),
		one("020", ":8"),
		parts("220", one("WS", ":16"), one("WD", ":16"), one("TMP", ":16s"), one("TRB", ":8")),
		one("146", "SAS S:2 ALT:13s"),
		one("148", "MV AH AM ALT:13s"),
		parts(
			"110", more("TIS", "NAV NVB _:5"),
			many("TID", "TCA NC TCPN:6 ALT:16s LAT:24s LON:24s PT:4 TD:2 TRA TOA TOV:24 TTR:16"),
		),
		one("016", ":8"),
		one("008", "RA TC:2 TS ARV CDTIA NOTTCAS SA"),
		more("271", "_:2 POA CDTIS B2LOW RAS IDENT LW:4 _:3"),
		one("132", ":8s"),
		many("250", ":64"),
		one("260", "TYP:5 STYP:3 ARA:14 RAC:4 RAT MTE TTI:2 TID:26"),
		one("400", ":8"),
		ages("295", "AOS TRD M3A QI TI1 MAM GH FL SAL FSA AS TAS MH BVR GVR GV TAR TI2 TS MET ROA ARA SCC"),
		{},
		{},
		{},
		{},
		{},
		open("RE"),
		open("SP"),
	}
}
