name: Steppe line exercise
origin: EXERCISE.steppe-line.truceline
epoch: 1
exercise: true
founded: 2027-01-08T14:46:38.815Z
members:
  - nation: XAL
    name: Alvania
    keys:
      - role: treaty
        kind: ed25519
        public: KvzXdWY8Rc6HDL2yeb6vGL+hWZTVziEiWp/TBUeEwtk=
      - role: cosign
        kind: ed25519
        public: k0eUPbashBvDxbhO6P/QCkh5G1YfRZMhhK4SbcGfxcE=
      - role: cosign
        kind: ml-dsa-44
        public: lNVPvy+J5g3Gwbbghj5Zp4ojaEe/Tv71ATJgo6M2xH7hJ0TuE7k3/W36ynoMsMB/Fa+1kbIKCtQLlMmB2r3lK+GHnTM2dwFM+ElhJbnPmilBbUOO6wnLUVa0Gp6XNAzcJiWEUKS27k8GQudSHdjm03fvEkGpkbXvc3XkK1cLvDisoiv4eNAYBZxN2BPHtiGkU8tWfczUFBZ5SoT9GofH6gpINkMVQHWkzR5/z2zZZQ05uEu1+BDVWgB2Grif/ofzkTVBXol9uGc4OJrFSe3t/xC6ziatVkAOzw2itciR9r52ooju4IRHecGAPmdE87LXBCYp+/ynWPBT/ia0wVLxCBR1zrPK5YsiVuAuYk7GTnqC5LyPbq6ccfRAIkQOu1ZH6pT0iKwK+kXKAXYXaW72Uy1yv6NaIQdoVrBMD1QpwHNlk7MgMx0NZP9Ug1esaGdLphX/wIRD1WNl2eNZlNDNs18NcIJ5ActTlur5YWyQe2+GDeBLhM1P/BL+9oPvkmun83TAlCwtpd50BKPu9h5Suu5bhrrD3QtyKtRFM5JADVHc7a7+Xku0lBC7RYmf3eSIsMDjXtYWvidaJ0vaoaJAg/FGzh+L41ADeOliQ+U8cPE8g5ng/8u/OrzfnO9lYLeVxJDL6kcNYsnSOcf2CJTLLwTG1w/gpNw+6PImHSJeFLKVXb3Epu3Hn6KP234NYBXLdFboqgtH+1ltr9cdL44BJv9x/fYj7Y0iqG8dkJ0od+xuFxdGRDbLZKDjmKPUEhJOB0NuY+zDL4Nox2uRmP/gK2lSPgm/fPsUf4tBXj+RD05gpNaCcdR6r3euXW6McfVZFLSjwwjS5XfB70TBjiZFsqSAttbGa0VP/HxwIhC/LEYMl2+oz4epo3vwd8cYAfXCftYfDobNw8nzhJQz9AWx2PGiaojOYBFLnf6R4jBr5G7yfmJoo+i1j5/AxALljzeMVmopPDKZYb0H3941olA3gaoFQSDoJICljJexqBMYIJ1Wt0Tx3Ityrl4ZIUyvIulmyu7ggZjniLlsvVrcMpw8HZes0h6C4NPfuWRlTl0Uc5UYz6Y3JTT42UXCtD40ONIs1U49zMWzIE/mEa1DfhkfYJTg15csU8r2Z0jLU2RAgFWPIbM1rsudTFtroP4aoxVXbuZh2akIGrHWoSInbNc+q77nMYC6EOne6LXcaGNonjrWL2VPjOg56Ozl9j259Qrc6I02WNgYx3Rr/p63lMzCluf8BF2bgl9lYx6MTucEctcJovt8dqKxudL3YfWxZ+taK/8YYRQ3XpFugAZbJp3o3+jytHGhu/nce7d9u5lD/YbVi4E0giFcB6AM6dC4zZDy2BC+qIb8BPoBy2i9pJZIDlDYzxwH8JmiNyR1dbtZ6VLfeqKq+CAkz1q6QMthT0S4irKWO/Wc5TjwEucrEdfiyaaAhRi4id6lpfSs2jR652dyHBhUhHyRzL9SSHgXMehSg9ieTuTFou3pMdyQYbk92RQp+wNt7/qlLP5s08eHNVKjwViIbC75hfYARkb7lySqfSEtBEp8inYoH8RBYJzclx6T19TsvirlJS0LgRUBImayiDltBcVP2Lx6xjwh+XpjsSkVj6UqkVznCvQvCijh6jFH1icFA3cMDH8WP+WOYmryyhteR12Lag/uV4QFwmIxv8q9in8j/NQM3KTZyB/RTTmESu3+7AJIyW9S1/CsQhX3ryM8bM11U3JkWWB/IXGSBFoUoP6vgX9uddwgBf4zfQ==
      - role: node
        kind: ed25519
        public: jBEG3pO3oceghabVPhajx3l3vUB6qDTqdIg76TUb4fU=
      - role: government
        kind: ed25519
        public: 5P5NrWtYN0K1r/WHBme8a/rX1pr2PfdxTHWL6fTj1Xw=
      - role: government-spare
        kind: ed25519
        public: bDtnT2vLu+wec1elzyzCW8d6uC7t2mK7LnfzX0dlAcw=
  - nation: XBO
    name: Borland
    keys:
      - role: treaty
        kind: ed25519
        public: eie3ilG5MQSssDOBplcSWB/1v/iCsHVtaCN5iTIZT7c=
      - role: cosign
        kind: ed25519
        public: Mas/Lhy0ZcscBVbcpiANw/QJ2ZOeGVBa5s9gidZqeH0=
      - role: cosign
        kind: ml-dsa-44
        public: wMtZQrVT3FtdNGdtm99WARvY1CCEJtX3SmWoKQJBidESF7Ryr/S7EIrigiYO1kURFXVrypVMiaYjirGfVMi/qcXXdFBLh12/Lb6Wui1bxLH7ybAfhmv2nHdsJfevkkQapD0vN0HY/lmaNVfOL+VWoOC6Pcy4GofXqoNBhzlOdztOpkDfAk7ulIHlQMOhE4PLoJoyhFpj+wu/kpDAb7um6VTd+yeaoCnBoxLsiSWhzN3OCN770zRrWh0v9KbZMq58eNocX+Sfmc3lRUOhRxPFpgGPqlQyhgG4eizRUNs4XkSXPA1noymx09Ri5clruFG7WIMoIPYXLbCN4T+hMh1UMIZsZhoh5vEL2OY37SDM86s1G8kr0JVZiEzaCpJw7f3u0f73XyaEVN7oNfg0gyXck3/537Gp1fdgiX/DDfVPVCdsdW8lViHY6j0C705RiJ7Kz3L1o8mmzNTQySohi3wdrxpn/ogM6MpTTa+cIwQSBmxgO8dtMJu5PG66lYDiOcI6ktzQ9f2mG8aZU8EJLQt/UVY4OegsyyHiuWsd9a51uZxLVGYo3/mdd1k1UutJXx0UeJY/qs9EFEdeo+QokhW+hj8FpbNDYA0WVZXqczYQRSrLajqARAlC0Pt3Us4wHvQiALvl/J6TXT2CNSeFwIFhfiqlnkv0oir1XH4f0rhs5oZ1g2gGS0IkBScoUFhwPe0EFFQ70J9v0GA9sq+M+dBvAZWIgaaxQqSPVJWHtyn3ftQOYpaZZC33iMxCK6Qjam8NrTD6O1u3mGcMZXXLmkHNauzG3iYD/mILv5D8BMcxy2LsIer4TNsfk3SerNZ0GgF3wi4M7S4YwjyJiRgDREhSAZUmVOMoLuZV3q5cL69c0i7DWZF1fPrIdZ13YyPCH+RYwEIO6nsDO3zoNfiC9ad1+FcyOMrLYKnO0FQ12GvSLEVF3m1bnBzAWRsLTJd0C8bZ/N2+ZEIX5r+y00sfhNMXJyWFi6PL+ES32bB+cZAjpvpxyyBIH8+n8JrB+DuQxWCZ1jlaIsBX0wjD1pb1oUTsyyArRCMpOGk+HmpNkvFZhq3R8KqVugFm3sJUlOR6l6xvapcSG4787JWPRboDOnYuuXUON4Xyb5eVCcPVM2GMHYQBbsCW6ymu2/YJPq2OOpzVLqNgxtRaHim5uPRBSd+V32swH4oObrhOTDL3UuvwzOdYUjWIJBk0usLKqKpGgtSrWErjlON1E6oR0S8nhePXU2GKiomWZzeEFnT26Ukgm3lQZkUUhcNyB/MOtM7VZtymkM/5jjZ8gryiPSymv+fdATrqDsRNW1/wj0V5tkrWku+pSB+YVW5cvLtDYHKqabOBA26bgH5Qv+vgq+0Jvfn7e3a1JWeLYZjYX8WXaxbX0//Fwzp7F7gud+mef9metZBIIJodQ2PQRABgW0og32K4WgahSPbMkiU3UXz4ZO0dd7QjSU7YI+1ZyjlboL/yvNcrOqv61eUtzw4LWWLCVSM3QKJV1zxrH6tlqknhOprBzmegUAWL7dVZCUj5eqr0o6mSdSzzXxHuOfbpg30AX56AYnr+iQ7TzoV/Mssdtlq6hRZgLkcE/TRsdHm/NVlVY9dKHKt4Ll+QUFZjUYe4uhkzUHKNoHRBfeHKFrlxcbFt0bzHOUz8Yhq/6wggUPPQBHswJLpbBvuiTEukPRxy36Syy2BenItjoBVZCZ0upwQlrYvxYKJ7da+F6OOui1jLIm/CJcREkJBHcdgCRwuxOHTKhg==
      - role: node
        kind: ed25519
        public: qLQCam8nHDX8ch0cSG86bsgqKsxxS6tqzX79R3C7hmY=
      - role: government
        kind: ed25519
        public: Qr6D9KiujPnQnAauLAxo812QlKp780r1c17kVVj8AuY=
      - role: government-spare
        kind: ed25519
        public: 1KrcwcSa6m+RixA+QA+FDWAygvXCZZJeQv1NO2ac6J4=
  - nation: XCA
    name: Cassmark
    keys:
      - role: treaty
        kind: ed25519
        public: horpKlLQ2CqcIezbzhjZyafS5loIVBBYLbUyj6dTuuE=
      - role: cosign
        kind: ed25519
        public: XuDQzGdlzQjO5ZqMYYFPpnA/8G9FmGM5EmJCtC+a6zQ=
      - role: cosign
        kind: ml-dsa-44
        public: pU2aqyxy/fVKZj8ILhQ0+OYrfmmqS2vqYe5F0UCa6olNHbqiEEopDe6/kY38LQS1Efvg8dn8wEIMG8AHUVeJuvI5PSKSHYLTkZmTiDpN8UUaDi/cr6jjcu50dwXioYVzUVB2qxpFJA4sc3DPqv0WkQ/4plBciX/7KOv9L9BC5YYRr1LDnYPc56x3VeULbaDrFjV1rvhG04QWDSsGzxgupB7fwAaYtTRDSi/qOgjoUFeK+WTUFvopr9phg0BpywUbyT8/n5Sqy7t4EbtnesgulO4d+q04fhzjAUspD268Kt2nYmjgb1qoPVDAnGtdZcc3G8p1phGcYqOXaOF7JUOia8/Yup/cBpXpq4sXhxPCtdS+hks5KghpXAXG55MTBpxJFYLSxjUeT0oSbgxQbuaQIHMR9oJ98fNiU+GC9YvHtDcn4nHGfrIwI3Js82wXsE/bmIXOtws6fv8nGvFwvj4FZXTI3NUZTBkuMzd4jAVbX5PK8255obXxGkvNsvYUvTs7l8OgHEE0vPuj1eBj1guiAsbrr4gkt6aPv/LdAVN6iwfJMZSUM3wNB/NKo3qJRoBpFpntjBEllArUKU6dxNzf2Q+0yDAJhTIrUyPQOW0pGRIp4BtBsDNZmgwA6qV7BFfxFA3zoXue2f5sZ/duplMk+lxMuzjGFI2kJT11a5PM6wJVZSkR/0JZI5TzNBlYa6GFS4hSY1L22t1j99n2I94Cub1E3JK88pjCLksdcVCCsAKn8dRcEMssyJVxJDX5HsgX7IeDAtBaoBlZWLa/yO+kZbOAARqddF63s6xz1mPHNWDoNxqBdt+ExDiMznIH9HD64dkBgX2DOQ8SXvTg2ZkeEoRpYAg1Vuqe0tTe73mHi0woSKZ//NHib/aQXxAVgVrvlOo1o//KlImTVoor2DCIG22pMbfoE5NSf6M6UwzyIVAjARgrw0TChx3J76vpiR12w26EmS4tV/9UTYw3CTaErd2F/1nmRa4naFBggXWrPcHuvHkWVg/w533J5iQtFYospEUh/pljTnnKImYilRWsnGVzMC5De/MM83in0iBrFNDm9Jyv7VZWJR9BZ/YdVQrS9VhcyNCeLaaibZ2mBi9/wUW7inn/LhMu66ntv0I/RJXbYtwBoXK554NmBonnyDudUJaVd43F9PtqVm6DqouD6cv7teyuP9AsvGLCpCGxZ3vn3JDSS4ZKBvqOLFI6CduDbbn/sUrAvJ2oyTVmNyua3HYoM5G7rhqmRwoNeAIwd1kOm97CDxHc55PiKB3lFqWH8hFMF6R3hGxyJiTF1fWTx0ifrGxYV+QkLPTc/V/Hu9c0gERqPnTpv/wKq8bqPAByq9qq6e3rTDZ0mcJu0L5tZKQTWJVQZvQYhKSXpllw1W4plLkSIorlOVRsAT7JUYgKIK9TIp4jpEJ/eNskJVVAwv2tfVynu/rTwJzF27tSTIsQbUCBGofbegfZZ0Ie6Nal6xtSazktGTMgtc8dy3d8INFhjXybCOUX2waf9A1fDwyqVUvG2D7kDGeRyghN0a+SETHwPurWXTgPbWQ+pVUd4Ze0DENEIdBGPGIPAwn+ZI4yRSylHCZxvowd4qqgYI2H+FrS/5zJ1WcR71rQVtZPn8t2Dzp1kJ+86jodLL5omMvrdDFf4C85zH2ExNpz06FcaEhlYkot1LDC+EFKfomwzf7+45mRZktx7romXTYP0j7LWrbpc/eGCeRrlAz6c7/iBawhuCleqNNQnXGNaFeSZA==
      - role: node
        kind: ed25519
        public: kqXiSXZ0TI3u2Y8mWDy2nk/S76bJ7YNz+nBm2y5GShk=
      - role: government
        kind: ed25519
        public: 6xgowIlRU+8cu7lcBbRnjglqij8p05nRNQf42ZF1BZQ=
      - role: government-spare
        kind: ed25519
        public: d3s8JX1vJk3d0S7QqDJECm9obqwuYj/tvEUdZbMEeFM=
  - nation: XDU
    name: Dunmere
    keys:
      - role: treaty
        kind: ed25519
        public: 8DkKygXFROQYQXn6/UK9wcJo23b+q6NQOhESb1Xtgqw=
      - role: cosign
        kind: ed25519
        public: 3DZ4/TSwf4qiwhNAcvfSvn9wqIFrmCFIrwT/hknv3nc=
      - role: cosign
        kind: ml-dsa-44
        public: t+fe+HQE1QIkuYsxgfm40OlFDtRypz0aie7ySBJGxoHpCSiMCFmghiDWVxITLPoG5SoA3fUwICbjNpccNkutVdKN0ZDHt9DfWjyLfQG5aGCCg64jDjp+SnqceSclRI9AbXCZ3IRBm5smqJsCWVttLWTBJVpiLVtI3s6qbNjdtEMbvNMLtkjW5HzoM2INPZxjJneeR+bsuSIu7Yj23hAQRqMyNBwciq+THbUgglpB1ZdI3RpajtQlVPfqR0TzrzKdi4n+D1Yr+qLqjMtLuxsZvLBjGRzNcGQKrq6V9NSNFjrTEGT38I8OAmWJHdLj6Qfpg+iFQETRXLpjZ9E2Ghk1t+FfCM4SXpbzWKjA8sVCOCvY2q3pWRZ3KaAGL4E+Tzu/VQvDQc7Bwzhpt2aTWd/3qSITroNATkYcbz9p4YpMY+ZQthaoIE9unxhRXv7CGiQK/XZngio//xkrkRZAzBoDBBtJ3ZvAswdbJffNA1FCfysnNTaHT57VZQrPu3HZu5RyA13WlkYbS+9WVgOBN1Orw5OaUqofrLWKV7uyU6kXqCiHFVGzxWJ5MO9c9pZuXRSVCCtnlmNJ+yKapD620ZaaBqtYJvMbqkl9BqevpJFWGLHyJCMHSVT+DXBAIL75cZHTlK/SmraklfIxPTW5wuqzzy0VWqPOcOpHMfmDWqNOmuJKUyT5FXEqoyclsCsKRGYA3C5G2ChDM6H0kJa02HNopcBEEJFNLvuIAt9Fz1fc73iPvURnBdPVa9i6Wtij98giIKSZzNBEPlvXt44COPKuT34STzQnQJIwcoJ9X2VRQWfmsQSDYBY4PwQj1tUfftimLWVMsa6vsypg2EKZ+VlgdrMcEZ1hrIZT89hrtHnMaqONG/xTujLBHauFUPU+N4N4f0tMehyspD4xR4ULfCNvpQDXyUXVxzm2JP424uSnbFv+bCmBLkaxIx1s52xnnZIKoecxLt2gVMnITr3Qbd5C8BgDXIkXpDseibrmGrBVxaHti1BCwnn0NfCiApSHqC1JrjbVpUJn3Xby6bvnK8+gdb3KCYtA8sej5rcwOlvnka8oUQxFvO63CrLFnmVlqINvygUrdmnSOYUOKCntmKuJs7KqJzaRr2HVazKpvQ901pk73aawClizgslI35zHYZudshHfEOzftsuPT+eb28a+Nikbu8jqT/nIWkMjspGGj3ib9nqzkGGnmiRGQ7n5AaCwHzk4KgkOnLNpSxAi4Afbp+3y2vaVRQVBcBQMG+EpBxC4sjAy5ADQ3jTFt/izfA15I3QpZD6lQUWzWb5y+w8YAttfASR7CkiDR30QamGOhb6RvCXV28kWVoYTOhKAp3hjST2myCJeJG9qsaQqzwY3j1vMMP7VRotKqCnLrYnlNMJqch+5krPs6c9oNgk5rnmBVP1O9/SJselqDonkzMa7vpZugONCgXZ07dF82KmSgzGg0O46zGsHSnrQ0BmG7y4vPmc/dfUZEyyjKT0VvhqSp3PN/t+SqdPbS2npiCGi87WHh48oVHVTzr33x0XEukUnmCi9L9KqIkjheJ75VWyMpr/0/4VtB+5nkguAFtJLyDc2Z6j8VH7Vljs/EkqAyIeOcFpFcH02yiYq5yFZ04VQ3kGix7g1dg32uF0ZQ0oBCN2JoWmBapL/tbU3VBmBIMyFzUPXFwjpW2+A4xq4IcGZfQoDsdwnM8+YG3oAmX111/ZeGMbZkTddr2MG7b9n00giZMuV5Imm/DBVjWtEZ8lxEg==
      - role: node
        kind: ed25519
        public: Rv6AUx2zr5Bfd4vB0FApE9lI5seMuNQ+ez4l+D+De4c=
      - role: government
        kind: ed25519
        public: 5jsiwUxhZlgiVdAA4U7LXu3MqLJAu4AtV8Qkkxwvqq4=
      - role: government-spare
        kind: ed25519
        public: gz0+jVpczYGLoUUTJt0KF7G/9GyEoGzpBCAw5WMmnds=
parties:
  - code: A
    name: Northern side
  - code: B
    name: Southern side
lines:
  - from: 2027-01-08T14:46:38.815Z
    sigma: 40m
    geometry:
      type: LineString
      coordinates:
        - [35.55, 47.51, 120]
        - [35.5898265, 47.5117989, 120]
        - [35.6296503, 47.51, 120]
zones:
  - id: withdrawal-a
    name: 'Northern side: no heavy weapons'
    kind: withdrawal
    party: A
    from: 2027-01-08T14:46:38.815Z
    geometry:
      type: Polygon
      coordinates:
        - - [35.55, 47.51, 120]
          - [35.5898265, 47.5117989, 120]
          - [35.6296503, 47.51, 120]
          - [35.6350356, 47.5638466, 120]
          - [35.5845635, 47.5656455, 120]
          - [35.5446963, 47.5638466, 120]
          - [35.55, 47.51, 120]
  - id: withdrawal-b
    name: 'Southern side: no heavy weapons'
    kind: withdrawal
    party: B
    from: 2027-01-08T14:46:38.815Z
    geometry:
      type: Polygon
      coordinates:
        - - [35.55, 47.51, 120]
          - [35.5898265, 47.5117989, 120]
          - [35.6296503, 47.51, 120]
          - [35.6242761, 47.4561534, 120]
          - [35.5950789, 47.4579522, 120]
          - [35.5552928, 47.4561534, 120]
          - [35.55, 47.51, 120]
clauses:
  - id: "1"
    text: No fire of any kind within 8 km of the contact line, announced exercises excepted.
    act: fire
    classes: [EXPLOSION, LAUNCH, BURST, SHOT, ARTILLERY, MORTAR, ROCKET_ARTILLERY, SMALL_ARMS]
    within: 8km
    except:
      - kind: return_fire
        notice_after: 10s
    severity: 1
    from: 2027-01-08T14:46:38.815Z
  - id: "1.1"
    text: No small-arms fire.
    act: fire
    classes: [BURST, SHOT, SMALL_ARMS]
    within: 8km
    severity: 2
    from: 2027-01-08T14:46:38.815Z
  - id: "1.2"
    text: No mortar fire.
    act: fire
    classes: [MORTAR]
    within: 8km
    severity: 3
    from: 2027-01-08T14:46:38.815Z
  - id: "1.3"
    text: No artillery or rocket fire.
    act: fire
    classes: [ARTILLERY, ROCKET_ARTILLERY]
    within: 8km
    severity: 4
    from: 2027-01-08T14:46:38.815Z
  - id: "2"
    text: No gun or rocket launcher within 6 km of the contact line.
    act: presence
    classes: [ARTILLERY, ROCKET_ARTILLERY]
    zones: [withdrawal-a, withdrawal-b]
    except:
      - kind: return_fire
        notice_after: 10s
    severity: 3
    from: 2027-01-08T14:46:38.815Z
  - id: G1
    text: No forces advance beyond their own side's ground.
    act: incursion
    except:
      - kind: convoy
        notice_ahead: 1h0m0s
    severity: 5
    from: 2027-01-08T14:46:38.815Z
  - id: G2
    text: No side occupies ground beyond its own.
    act: occupation
    severity: 5
    from: 2027-01-08T14:46:38.815Z
  - id: G3
    text: Nobody destroys, blinds or jams the guarantors' sensors.
    act: interference
    severity: 4
    from: 2027-01-08T14:46:38.815Z
policy:
  window: 2s
  grace: 2s
  heartbeat: 1m0s
  deadline: 2m0s
  horizon: 2h0m0s
  min_likelihood: 95%
  min_factor: 90%
  guard: 0.5%
  one_modality_nations: 3
  rules: 6
  publish: findings
stretches:
  - id: west
    from_km: 0
    to_km: 3.0001
    watchers: [XAL, XBO, XCA, XDU]
    resilience: 1
    microphones: 10
  - id: east
    from_km: 3.0001
    to_km: 7.01319
    watchers: [XAL, XBO, XCA, XDU]
    resilience: 1
    microphones: 10
triggers:
  - id: invasion
    clauses: [G1, G2]
    quarters: 1
    within: 24h0m0s
answers:
  first: 24h0m0s
  full: 72h0m0s
quiet: 168h0m0s
inquiries: {hearing: 1m0s, within: 720h0m0s, sources: 2, urgent_hearing: 1m0s}
translations:
  de:
    parties:
      A: Partei Nord
      B: Partei Süd
  fr:
    parties:
      A: Partie Nord
      B: Partie Sud
  pl:
    parties:
      A: Strona północna
      B: Strona południowa
  ru:
    parties:
      A: Северная сторона
      B: Южная сторона
  uk:
    parties:
      A: Північна сторона
      B: Південна сторона
