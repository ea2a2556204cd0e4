name: Steppe line exercise
origin: EXERCISE.steppe-line.truceline
epoch: 1
exercise: true
founded: 2027-01-05T19:50:43.364Z
members:
  - nation: XAL
    name: Alvania
    keys:
      - role: treaty
        kind: ed25519
        public: 0kvBMcdH+ssinGZI4LCoRdTON/js1OAuYay/KcYgqjU=
      - role: cosign
        kind: ed25519
        public: rnaa6wf2SrR5nwUDUsPlO3PpRTf8KmlIt0m2zpPni+I=
      - role: cosign
        kind: ml-dsa-44
        public: olQKV2nwr1TeWC2lVTI7wnmAap0PN6QYNwZ4wHz6P6UQm8VMqp+9SKqpgQc6hpnr39tAg4V76++3sLgdve8Nx+8EPHvi0grlboPD95SkcaJ07OmVqB97SCA6VT7Ly+B5IT6N4NwGaWO18EQCYWISOP3HiPVYQj39Yhbt7mycxkjAXXhqlxZOuN2Bft+66wWMuh1EByhwi0F+omJQ1i/y4EbSVM5dJkXwlFOYSxZJbcW8w7A/QFEspvkARWtdvG4eySXpPYfMS/KfCF4D9w9CggDTwr6YwZs650TYh+GYGnK3F8ypo+lF9uB4uIBIExsN+Ipa4TmF301s+51YG1gzy+63DOgXaWNLj5dXZmfmOIxozNS7xDRwx2O8iMcdPwgf1NqJ/7Nhpk2PgQli/i5MmZHfZHSodK5XzAP86Fj0oTrPx81QClkXPGgxwujHevUGhW+N299+zSrDR65Mh5khlhNpnm4k/iMvapgJere0YMaZ2sknBJjYSFR/UkGqwGZDojim012uCqZ2R7jorYt+rSM/lFleOaoPmm3Ng/6rTiXQT/IwNMT1beBy1Cs1P3J7do7y4qRmmqHqGDtX7c+/pX54XLbOmH/49EL0aFlEv1YtaahlFzHccrJme/GPbcheRAAxYf9L+6VZDEI/WO8HyilBFq0evfoHdERtGcgKp/RQ2iYl8Lh8dV92lQXo/nYa6H2jYb+9FUZg3m2cU9JJPa1pNlBPhANJ6Y0DYmGU2Whw8UTsdmdRVEYS8+0izbNx9u8b3UqfXBDEJdFWMBMqw87xTNgEmaOaOvqrSiE21Zai/677/f5CfkuliHNjOXv//lqyibz0vWHR6LsTD7G4g/SZ7CSTCI33nNOiF7533hu2lLbo7KEldwxi1KFJbrCUza+WxtYu05W26pYqB5kkktLPxD8uns9UBJc8nxPq0zxs6d6rmGlGFhda8VJjAVD80F5DAnyob4BhlgJDuxhwpymFleckm/GBhA5vmqQYKl8YQsNE2W9H4bniJ72YrIt5AZ424C/iXN7uhCYR1AHoqHJiljZOyxHVJkASDAH92/6x/fqsbdFxCDnVYHBdY0auOQ7zIBfd1qM2TxZ2N24/69VasO4VsNfne6+vsB8S5xyF34dN4KeovEW1CMAbVVoocGbcxtxV8WSDhbcfdy14FRIhZ7uKNIody2yzIZuau91LHfAUZgWxAA808pQS48p0TIouNC834ZX87+0Ds/u+2G5sQebx7/5Bptk73O2rU2lnX92iRvM0RCEu/n4hCQhrL7laRJJ43VP5goT/s9oPKoLitCtAUggJj9tEgVCs0F63p1ohthw8hJagAb3vDnkcdzLiqod/Z+dl/qPv7GUYRMxBL4Xv7MYie4K7sB9kgum2jVt/Y7Z31bHeaTzz2P+Aw4xLmfVojzXIr23O8+vqaDCChe1F+CzEKHGXnr7wi48gT2pT4+O09BKOSEgubBFulSt4cF4m18OJrc0L1fiSlmQb5hhuGRorufNwN1/mkJyRzaO8x4xJ7oJJQvHd4RMY7YDA+F/VmRCd9osF3zbqGaAsmZ3LvHsw3WnpQLu3npQzzBGK7b/F8y+TUpPUCxOQfHgaPIExjvi75VzAWWCOmTO076e9qBrH2N7AG9i1vd2uU5di+f5wAtedY9tj9eutoiD1pwuYtuvpyVB9CHAVbcNIiaDSTzdtz4agl87vPR1Tgxesa2qgEnjNwI6N1rRpnwor094lrWpxTAcpJj0h6A==
      - role: node
        kind: ed25519
        public: NhNLVomyGXB+R14AW6eQ2lbgF8rxaOevhhlGZ1ryAAU=
      - role: government
        kind: ed25519
        public: Il3p/UzXzEL9FGQCah2VoOXSiPFAJ/JGgSc7C/uoA6s=
      - role: government-spare
        kind: ed25519
        public: UasIomWpSUiJa2dvOXk+3f4jWSdwQWE0Ic9d6BqZXi0=
  - nation: XBO
    name: Borland
    keys:
      - role: treaty
        kind: ed25519
        public: Iat6gwCe0vjMsn3A7WZIl6g3orokwhD+17CrvGo/9u8=
      - role: cosign
        kind: ed25519
        public: lfs7G+zI20AZtEpx04F8a6dyNjdQI3JeC7NgDVxdXCo=
      - role: cosign
        kind: ml-dsa-44
        public: qfbkD5qNeQ2KYWOl6Y0lJz3XkC6UMXIcAkkvwSKa2jSxAS8fa4vTCKV5xwh/LIr/ssoTPhJndG+h5oxjyZb/2nKM0T9iZW1yMuuld+WyeP3FPHw/3HQS+NF1/b2nzcWJzXXQoab+Ap1G18iqIbpRy9R8elcDfanGZAcHdOBm8lwB0cukO/z5ajy2zO6myAWSwpxLt9YTD9t9Yv6zG+iaMyWZgEdz++eaTjXGeI8honlLPZi7aPh2f96oUEMo2YUpYJmKc142wp7Wx9tged3XOP8KRTeOU+R+0sgSpGfMghJiy791Gdxum64mO85gNyEEejORZnkg/kql9URrfIxMD0gXlO7VM/1LlN2EVMIcz5FPX8G+5s505bN4qMMxjGaPgsA5qAizoztkqH498XWgDRXgutuLvXzEsrU+oHcEnt+RpfmPBCP44ycTDQeHvIKG2qfB9xJcVyRu5DikBsnA8bRnYbppBfzg/weR6vHCBaupUH07dN8ZqcUIJ+T1wnqqGWRoz/VxaVczwdyyGP60fIC7AgzgSoQ+KDIMvTnDYbgqYmdFK30sgSyFwxSBwu69TlRCfhvtFJIIoo1bD8I8pAvYE9/kjTdRg6LklHBhaEoOTUB8SzUKvam/+eWorbLTRpmMrBz/mQIoAsZqgVJNIf1rcffk1U1ks3xhevT5tZfV/jKWcp/nvf10fqGlrf7ySJsJ6EMCalFflUO2gyM74oi6SfdRO68CxQx/acc+hXBxdu5QUtth4VviuAMV/zgIOd3RwnP2vvnvuwCT1fRR4QMUoomjdHRMcOebsiXdbgKmOjadyoCVd4tX1o7mVlFymO7BjpXdtH6hbAuJd24P6q4auA87FLeMod6lEYVUVw4EHu3ClB4e7hRcNy/XmTBAi2NrmVc2he6kya1ZJaR7YX4WtHpKzx3Y8rH5sdncBOPw5GuNLAnxoRGGm2DswMW912XAwIJIosVXPmhLNUI6kF53B5iXKDhlI36wOwHSb1EyTER2bc9TW20ricE5b1i/JIhD/0avTVeofGxQAIju21pRIUr/22qO3PbBBt5ocbPurqVNPaatFmOhSirYTLEeZyiW04wmlEbGghmPIheDS6FYwVxi94v8ni9ltvXaaRCsNkkvle30fQwLUvMZ+KV/1wIDwY+FPV576/Qy3UFGaDKhPN/yh2AcPYjP7aYzYSTzua0y3CbBAbeZzZTLz49h0ProNb/kjNY3+eY/a37xjejSyI+GjTYGv/PqFRrs1k98uFsuN8WzDFWb9CfreAPVdfK16zeDTGtQHh3KPDdoNF7YsU+Rnv2V282WK6FXNkczxl66TVTJKYDYJGqcdxcCRf1VGBGVkYrATtShCQZ2ysZ4QuQxa/EbhlC/HaiXuyE5I6D6q5ApZnMqdgTmlQ52mwwAPZ1EaWLuYYpXxvwzLrTmcTAkDCnhvOppLHNI5CW9anArMB/H4kyIq39wZMOzAMWYXYhMCxo1EHiD1gbjnv0Tnku0Hf7EWAByWJmaH/pJ8YO+C0hrsOwJHiptgRtj1DH8ODWogp74lCCjDHBTuGYuE8ok70jmOD9KUy84QDnfuRMpxzl4acO8Gl3nqJAW5iArLpv5iY7PknshyIp4q/x0mwN1Kk1l6BP7CnTTBTCh6VI3IvDk4NEX8s4GhWwUccfaggC2+aQen/Gq2x0lekrjlSTA6yVeZJG0xjwb4gZNy10SwKf9kJvpZiCJ+jhM1ctD5STXxEs9IzNhZtbqBg==
      - role: node
        kind: ed25519
        public: dm3wukV/pOsmuefjhpGOMz24/f3LtNAiVh/+v+x+UqU=
      - role: government
        kind: ed25519
        public: J7dPrbiw3JWLtG5sOgsk/hnchBvYPx176pwnDZQWTVU=
      - role: government-spare
        kind: ed25519
        public: 0+wws63nq5IvlrEdwZ9958nzpJ/v5497QvYlXfUsN0Q=
  - nation: XCA
    name: Cassmark
    keys:
      - role: treaty
        kind: ed25519
        public: lISUn0wT6rX6txHYznDH96/r/Mz5wpmtj57FLUJpl3w=
      - role: cosign
        kind: ed25519
        public: D3cpezwJeRxkcs471eOP6YJPVushwg7i0J+NRUl/qxo=
      - role: cosign
        kind: ml-dsa-44
        public: mLHKfq7QaJa5bGwQSC/i+meDjqvm+J+66YwLAtcTzqUhKpnhzFyUyI1J1kDuQHBhFFVvLknlLdBB2+Fff/wwU2lRonnwQFwG0miiyrcKUeZ71YNq70U2NcWBzopUssl5oZ2ljFNAMgt12bwFx5AuMoOlfWHAq0/tR2wOmnqt3BORPPHS6wTrRy8hY4Lih37GVbuZUOEkSgItkNuGRMAoFZClChkDTWtGwQbW7n7hEfBvdMo4n67lcR4rjeXLKSvrg6Gldnxb5QW/Q/4u08+IGP6HoRs5MtgpfzdpKcLtHzgjQR9mZQp0Sea6CTyiT06CIgKkTvLCvRY164v/P0LSXznk6uQyUhOspW1MJheKV8vcu3W7PmEo48+McJEPTtfJZ34o8uL2Ajetj0R+KG7QLox3Z5eeXL1jifLH5l/Oq7sS8k0cJOIac3o+3zCikhw9bbvCuAn636EzTjOWf/YRsghEXE1bdfybz+TY0T5o9nfnfZZRp+16DP8fpFnZSHrs3DDEjaJnvcuUs4k7mCmEbatzAJT1YPJ16uxpqVHrx+y04FiX89ZhBZ78Vzp3fRii3pRyxTHHqtUcbuKEFe682MB1DU/Ui3zhp9CrmxpNa1piH0bzSXbUU1I64dT5Qg7hLjHiomkYsNsoqkSA33BQhKENxRIlfAQ2xEM5RNGPb7WV2tc01lkxOpY5GIhnZqzBWqA/doXR7XK0icNBG76ZNz4UR+l+RSw8jcNAyfz9/H7x2ufAAthra5FbP+OBJPegMp9QIMgzXkKRFZCJogqQ4lA463KjwvRjTgMFwTCsvTrR9ehHHRtwmFcenTIzdso+5VK6bHNVcLIgoot79nsxzUvHjwX8H6iSNNctOMSrApiuDQYbNe1XFnKMrNZo+d03TB/FqJqmFyNGqbyQUXBDM/lePnTDZlWQq82XAsz4vFQjePWgup+23N+9Jsb5vlyf9auVn3+IhxnfI7n/Y+9CXL6juoVixD+d3A4sYAoCu3jU+c7gSqjUyac/tVV/IL+SQpNsNFFiQTEg+em3JsO3sAFCUndIxYRJH/f1XmvbUrRbP0Dp7EvBgKlB8INmTVrooJSOuSvEgMlfe+SHmn1IEJrxlEZjcVhGeRdhX9JrNriz1+Cxd3DeCAHTglKl8RdYGbuWsukrx7272loKuBdFGToNdK2G1kiYBru/D50XEJaVWRF3Z1ysjP6WHcxv78DMWxvpnxYaPuPnna/7nfoOZ+XvND5LK/e0QzS7e+P3GbKe0WaYaZkJRmfvpBRSZhJiM8bQlTLZRecHMnEK/52ys8iS530/J/NMrA1/mpRb/oK6oXB/Tsg+kAOSmW8k5QyWnReaEyLhUEzIG3+QoZTR02MMMNmxNFv2yzYMN0pm009GSci35KX0+NkKWv0odlAJrnB+Gk39YCowJMrC90J4NHIs2SS0jFPm0WkBwne+9kG2qI0mZYZFOA4ZHmJVUFDa/GH2WBQ2gFPFApnFvhYiL39yOKqZQnkH4EClFzzjSuT7P48fWGTpHYORZ/HrAFiLQbaIpJXtvAXkVNuDdFdTMyt78tns4UGmoWh8Q5Ejw0gOtUzzc6sBQpu7XMXwdu5w/AL8bq6VwITq8UXOsYCCWE6grBwGjq3lXywZoKyIWq71Hwn8wvyg2nGAXdI3RrIVrRHkhZ5b6sG181ARPBAj/J6vhaiKKQKKUVh6+hvDAMnm4XpJslWY0+NPvhhmDpbOPRVRDfJCPHYghfrCk17kAw==
      - role: node
        kind: ed25519
        public: ERkqE9apMlB+jOBa/xLaipIbudbFlZ7Tnjf6tF9ISpU=
      - role: government
        kind: ed25519
        public: vTW5wGIFfVdgWd4TlKv7FHx73yyXXLrSRfPxK/gNt40=
      - role: government-spare
        kind: ed25519
        public: lehM0V1bMW0m/egiLw6bAWPKXzO77Q7q1ah7jQyUkTc=
  - nation: XDU
    name: Dunmere
    keys:
      - role: treaty
        kind: ed25519
        public: yL6dnYcH4wVfOqQBA8uK05t4Fx+Lg4UKqeuwrFjxqlE=
      - role: cosign
        kind: ed25519
        public: gkJjw9XL51r8KqFRXNQyaQdGE0D4QgzLEW5SrvHx5dE=
      - role: cosign
        kind: ml-dsa-44
        public: Lh/xrBom9/Ouh8xPdIbZGzIgSuIcmF2J+NaaMA0SpGUWljKdMvklNbHpGDc3hxNFQKSeUq2gANtCs+Hcvr7zxLVTroKgCvhRaegPeiqQZnkUJ4UiyelIpBOi1TAdWgBFuZc8P5K+8YJHHQKherXZdy2ujSxgOtfIJ+dySqArgCcYoRnfuCVIPYG2OpVe1bAnY+jYek7uuUh7UsSFa0DFsPCxMVpwvYe/9lMyChjW6xAKjST672muzh/ueFctNMyzNrU8X/Jg9VwxNWFAUkCs+YhZoLGbZd5poyZPdoMeSrODo7FlZp4CLvFeRPwUoMJcvlG08ZhV7EcgjmsAOcdyXURBpiZADcMpbCdB41EqbQc7TDULrMqe02TinQnB9UimElvQVfZEssR5K/0UPFrFRIgkxpL39dD9Mo7/4NSiYMCKojAJLSFRzf3bkxms86OBcci8N6LguaTS823UH3tJ2cnETHdhmtSr0ccRdSu+IA2lt5dn3vXHZTCRyvzON9DhVj7dQs2t6XITUegUhX90T6H9gqYTtNHUbpEL4F2cpGpz40pCxe9EvAjacjSLwr7caa4vA6RsM/NqgWB+pDUhpX8cTjfV5QRpxyz3/fSh/hJ2TVFj/fkvUFsevIM1kgLoJ00G0eWXngkbevanhKx6v+efUqJ5zDd0UH6Qf0VDsMisbkuEFhQJ2CcJtAoojjq3/ACkcdgzRyO+G9pigrbdglumC4kREzkvPEuwKf6uRAE0zzVwl7t+/00yrWyo7MiaHf9qBTFUbw+PjqnQ7coYvrtu9daiuVw013l0WQDi7j357pZVukdgBwjnhvhe2EYxF5DzNK5t50bQPQI1wyVNbX9suV5ZdKoDKJYxqRiWBeG/9sBXhBpa/DVPhabB/JdC3Exlv2dlp+Qu/tf4bddjGIlgIMCf7ZsW2bUWaK00kAF+vTZAWgjZmevQkQb7cxpKhSp7++B60iD7vyu9Vox0M0dOpe+sYMRRyOLx8wU8MPU2LTC90+5QzoL8iA2p1shqLw1vVxYOJ2Tf+CrP50CYNxKI+NnY3rQccfN6o87IpgxSqAqQ87yJM5E8p+uvyfhWCamImppiLOlzaMjs8bGnM2FpE8/AomFIGCic3DE0LPjUv5aTHzFPGTbzsrj69JWWlek/6v/tVbJW1P+ei1I2lKxMvPI+m51YAzyuYXO+QgkJPdrqi5O0h3+QljRXPbKS2U+whOv7og91VU60R5SJ5sqAQiqW1wPbS5dU5cExwwppTMjCFWvI6SR3W6BzdNMgTbeytjYwxibUPop2VhP6iln8+isBZFN51XKO9mrjsUMtbGrtOXJonQ/LVNlVST2EuOmrIWdmKLtHyTBdXfzwKClnPMtaDMHU42bL9ofwCTxnWWQ/dw+WdV+SwVkS3lT1pEUlvY87qIGoBkrcEN61jCNl4ZZ5LKdaVJltzEmUSjBtJc66u7EWSUekR1pwPsODm0cnO/054pguEoukjHXysKprqaC9KA8jJ9o+BgvqIqL/NNsQxXE0CxlSk5liwbkzdrpzYuCLWtSC3qUc9sNaQY8NSJvBagPKp+dlqPkLqPL91tKXSQUfeBKqptveP4zxXOyMAMepZBZbDvgZgAOokp1JfJF8C7YUaS8X+GFstrjvnq0bpycTlluzUbb5U92nlo/pt1kA8Q2dRKvjExds0G2pUKWqLppwMSHfTApa5YuRSRiG7XR5iUXAtAmQjEsy4XbD0Ri6D8dI7Jf1UdAUyA==
      - role: node
        kind: ed25519
        public: yAIE4ebpbB8tyF87s3S17es2gsMk9H0raj8gpVwPwrU=
      - role: government
        kind: ed25519
        public: UA9xVuodRsQcb5sp7GyzBssa/Gz81F4nWQpYkgRVXu8=
      - role: government-spare
        kind: ed25519
        public: v0h0iszjApxVCIGjX2OGLOnmW4l6GZQEqVmQFfEjudE=
parties:
  - code: A
    name: Northern side
  - code: B
    name: Southern side
lines:
  - from: 2027-01-05T19:50:43.364Z
    sigma: 40m
    geometry:
      type: LineString
      coordinates:
        - [35.55, 47.51, 120]
        - [35.6827732, 47.5189944, 120]
        - [35.8155011, 47.51, 120]
zones:
  - id: withdrawal-a
    name: 'Northern side: no heavy weapons'
    kind: withdrawal
    party: A
    from: 2027-01-05T19:50:43.364Z
    geometry:
      type: Polygon
      coordinates:
        - - [35.55, 47.51, 120]
          - [35.6827732, 47.5189944, 120]
          - [35.8155011, 47.51, 120]
          - [35.8237059, 47.5636983, 120]
          - [35.6749739, 47.5726927, 120]
          - [35.5420664, 47.5636983, 120]
          - [35.55, 47.51, 120]
  - id: withdrawal-b
    name: 'Southern side: no heavy weapons'
    kind: withdrawal
    party: B
    from: 2027-01-05T19:50:43.364Z
    geometry:
      type: Polygon
      coordinates:
        - - [35.55, 47.51, 120]
          - [35.6827732, 47.5189944, 120]
          - [35.8155011, 47.51, 120]
          - [35.8073132, 47.4563017, 120]
          - [35.6905567, 47.465296, 120]
          - [35.5579174, 47.4563017, 120]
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
    from: 2027-01-05T19:50:43.364Z
  - id: "1.1"
    text: No small-arms fire.
    act: fire
    classes: [BURST, SHOT, SMALL_ARMS]
    within: 8km
    severity: 2
    from: 2027-01-05T19:50:43.364Z
  - id: "1.2"
    text: No mortar fire.
    act: fire
    classes: [MORTAR]
    within: 8km
    severity: 3
    from: 2027-01-05T19:50:43.364Z
  - id: "1.3"
    text: No artillery or rocket fire.
    act: fire
    classes: [ARTILLERY, ROCKET_ARTILLERY]
    within: 8km
    severity: 4
    from: 2027-01-05T19:50:43.364Z
  - id: "2"
    text: No gun or rocket launcher within 6 km of the contact line.
    act: presence
    classes: [ARTILLERY, ROCKET_ARTILLERY]
    zones: [withdrawal-a, withdrawal-b]
    except:
      - kind: return_fire
        notice_after: 10s
    severity: 3
    from: 2027-01-05T19:50:43.364Z
  - id: G1
    text: No forces advance beyond their own side's ground.
    act: incursion
    except:
      - kind: convoy
        notice_ahead: 1h0m0s
    severity: 5
    from: 2027-01-05T19:50:43.364Z
  - id: G2
    text: No side occupies ground beyond its own.
    act: occupation
    severity: 5
    from: 2027-01-05T19:50:43.364Z
  - id: G3
    text: Nobody destroys, blinds or jams the guarantors' sensors.
    act: interference
    severity: 4
    from: 2027-01-05T19:50:43.364Z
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
triggers:
  - id: invasion
    clauses: [G1, G2]
    quarters: 1
    within: 24h0m0s
answers:
  first: 24h0m0s
  full: 72h0m0s
quiet: 168h0m0s
inquiries: {hearing: 24h0m0s, within: 720h0m0s, sources: 2, urgent_hearing: 1m0s}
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
