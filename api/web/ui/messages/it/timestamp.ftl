# Dates, times and durations.
time-day =
    { $day ->
        [1] 1º { $month } { $year }
       *[other] { $day } { $month } { $year }
    }
time-minute =
    { $day ->
        [1] 1º { $month } { $year }, ore { $time } UTC
       *[other] { $day } { $month } { $year }, ore { $time } UTC
    }
time-short-day =
    { $day } { $number ->
        [1] gen
        [2] feb
        [3] mar
        [4] apr
        [5] mag
        [6] giu
        [7] lug
        [8] ago
        [9] set
        [10] ott
        [11] nov
       *[12] dic
    }
time-month =
    { $month ->
        [1] gennaio
        [2] febbraio
        [3] marzo
        [4] aprile
        [5] maggio
        [6] giugno
        [7] luglio
        [8] agosto
        [9] settembre
        [10] ottobre
        [11] novembre
       *[12] dicembre
    }

# Durations. Each is inserted into "in …" and "… ago".
duration-seconds =
    { $count ->
        [one] 1 secondo
       *[other] { $count } secondi
    }
duration-minutes =
    { $count ->
        [one] 1 minuto
       *[other] { $count } minuti
    }
duration-hours =
    { $count ->
        [one] 1 ora
       *[other] { $count } ore
    }
duration-days =
    { $count ->
        [one] 1 giorno
       *[other] { $count } giorni
    }
