# The admin dashboard.
overview-title =
    { $count ->
        [0] Heute wartet nichts auf Sie
        [1] Eine Sache wartet auf Sie
        [2] Zwei Dinge warten auf Sie
        [3] Drei Dinge warten auf Sie
        [4] Vier Dinge warten auf Sie
        [5] Fünf Dinge warten auf Sie
        [6] Sechs Dinge warten auf Sie
       *[other] { $count } Dinge warten auf Sie
    }

# Pending tasks and their buttons.
overview-registrations =
    { $count ->
        [one] Eine Person bittet um ein Konto
       *[other] { $count } Personen bitten um ein Konto
    }
overview-group-requests =
    { $count ->
        [one] Ein Mitglied möchte in eine Gruppe
       *[other] { $count } Anfragen für Gruppen sind offen
    }
overview-waited =
    { $count ->
        [one] Wartet seit { $duration }.
       *[other] Die erste wartet seit { $duration }.
    }
overview-review = Ansehen
overview-claims =
    { $count ->
        [one] Ein Mitglied möchte eine Einladung an eine andere Adresse nutzen
       *[other] { $count } Mitglieder möchten Einladungen an andere Adressen nutzen
    }
overview-claims-detail = Wenn Sie sie kennen, erlauben Sie es.
overview-decide = Entscheiden
overview-accounts =
    { $count ->
        [one] Ein Konto endet in den nächsten zwei Wochen
       *[other] { $count } Konten enden in den nächsten zwei Wochen
    }
overview-accounts-used =
    { $count ->
        [one] Eine dieser Personen hat sich in der letzten Woche angemeldet.
       *[other] { $count } dieser Personen haben sich in der letzten Woche angemeldet.
    }
overview-look-through = Durchsehen
overview-ends = Viele Konten oder Anwendungen würden auf einmal enden
overview-ends-detail = Es geschieht nichts, bis Sie zustimmen.
overview-email = Es gehen keine E-Mails hinaus
overview-email-detail = Einladungen und Links warten. Wer den Mailserver betreibt, sollte nachsehen.
overview-ask = Um Hilfe bitten
overview-aup = Neue Personen stimmen keinen Nutzungsregeln zu
overview-aup-detail = Sie können um ein Konto bitten, aber es gibt noch keine Regeln.
overview-write = Schreiben

# Usage statistics. Each label is shown after its number.
overview-figures = Die letzten zwei Wochen
overview-sign-ins =
    { $count ->
        [one] Anmeldung
       *[other] Anmeldungen
    }
overview-signed-in = von { $all } Personen haben sich angemeldet
overview-tokens =
    { $count ->
        [one] Token für Anwendungen
       *[other] Token für Anwendungen
    }
overview-compared = { $what }, { $how }
overview-same = etwa so viele wie davor
overview-more = { $percent } % mehr als davor
overview-fewer = { $percent } % weniger als davor
overview-times =
    { $times ->
        [2] doppelt so viele wie davor
       *[other] { $times }-mal so viele wie davor
    }

# Recent changes.
overview-changes = Was sich geändert hat
overview-history = Ganzer Verlauf
overview-what = Was
overview-by = Durch
overview-when = Wann
overview-ago = vor { $duration }

# One-line cluster status.
overview-nodes =
    { $count ->
        [one] Der Server läuft.
        [2] Beide Server laufen.
       *[other] Alle { $count } Server laufen.
    }
overview-nodes-some = { $answering } von { $count } Servern laufen.
overview-backup = Die letzte Sicherung ist { $duration } alt.
overview-no-backup = Es gibt noch keine Sicherung.

# Approval of a mass expiry of accounts or clients.
overview-ends-title =
    { $count ->
        [0] Niemand wartet auf Ihre Zustimmung
        [one] Ein Konto oder eine Anwendung würde enden
       *[other] { $count } Konten und Anwendungen würden enden
    }
overview-ends-text = Das sind mehr als sonst. Darum geschieht nichts, bis Sie zustimmen. Sieht es falsch aus, lassen Sie es so und prüfen Sie, woher die Enddaten kommen.
overview-ends-changed = Die Liste hat sich inzwischen geändert. Bitte sehen Sie sie noch einmal an.
overview-agree = Enden lassen
overview-who = Wessen
overview-what-comes = Was kommt
overview-explain = Warum
overview-suspended = Wird gesperrt
overview-removed = Wird gelöscht
overview-ended = Das Enddatum ist vorbei
overview-unused = Wird nicht genutzt
overview-keep = { $name } behalten
overview-ends-more =
    { $count ->
        [one] Und noch eines.
       *[other] Und noch { $count }.
    }
overview-agreed =
    { $count ->
        [one] Ein Konto oder eine Anwendung endet jetzt.
       *[other] { $count } Konten und Anwendungen enden jetzt.
    }
overview-kept = { $name } bleibt.
overview-not-kept = { $name } ließ sich nicht behalten. Bitte sehen Sie noch einmal nach.
overview-not-kept-ended = Das Enddatum von { $name } ist vorbei. Setzen Sie ein späteres.

# Charts.
chart-today = Heute
chart-description = { $title }, pro Tag. Der Höchstwert ist { $number }, am { $date }.
