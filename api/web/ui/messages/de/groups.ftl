# Group membership requests: the pages for members and for approvers.
groups-none = Sie sind noch in keiner Gruppe.
groups-managed = Sie verwalten sie
groups-until = Bis
groups-leave = Verlassen
groups-leave-title = { $group } verlassen?
groups-leave-text = Sie verlieren, was Mitglieder dürfen. Um zurückzukommen, müssen Sie alle fragen, die sich um die Gruppe kümmern.
groups-leave-below =
    { $count ->
        [one] Sie verlassen auch die Gruppe darunter, in der Sie sind.
       *[other] Sie verlassen auch die { $count } Gruppen darunter, in denen Sie sind.
    }
groups-leave-submit = Gruppe verlassen
groups-left = Sie sind nicht mehr in { $group }.
groups-leave-mandatory = Sie können { $group } nicht selbst verlassen, weil für die Mitglieder Einschränkungen gelten. Wenden Sie sich an die Gruppenleitung oder die Administration.
groups-leave-from-source = Ihre Mitgliedschaft in { $group } stammt von dem Dienst, der Ihr Konto verwaltet. Sie muss dort beendet werden.
groups-title = In eine Gruppe
groups-text = Gruppen geben Zugriff auf Anwendungen und Daten. Über den Beitritt entscheidet die Gruppenleitung.
groups-notes = Warum möchten Sie in die Gruppe?
groups-notes-hint = Das lesen alle, die entscheiden.
groups-ask = Anfrage senden
groups-join-title = Beitritt zu { $group } anfragen
groups-request = Beitritt anfragen
groups-search = Gruppenname
groups-found =
    { $count ->
        [one] { $count } Gruppe
       *[other] { $count } Gruppen
    }
groups-no-match = Keine Gruppen gefunden
groups-previous = Vorherige Gruppen
groups-next = Weitere Gruppen
groups-badge-member = Mitglied
groups-badge-requested = Angefragt
groups-unknown = Eine Gruppe mit diesem Namen gibt es nicht.
groups-member = Sie sind schon in dieser Gruppe.
groups-asked = Sie haben für diese Gruppe schon angefragt.
groups-too-many = Zu viele Ihrer Anfragen warten. Ziehen Sie eine zurück, oder fragen Sie später wieder.
groups-too-early = Das geht noch nicht: Die Server der Organisation werden gerade erneuert.
groups-own = Ihre Anfragen
groups-pending = Wartet auf Genehmigung
groups-approved = Sie sind in der Gruppe.
groups-rejected = Abgelehnt: { $reason }
groups-revoke = Zurückziehen
groups-done-asked = Wer sich um die Gruppe kümmert, wird entscheiden.
groups-done-revoked = Die Anfrage ist zurückgezogen.

group-requests-title = Beitrittsanfragen
group-requests-count =
    { $count ->
        [0] Niemand wartet auf Ihre Entscheidung.
        [one] 1 Anfrage wartet auf Ihre Entscheidung.
       *[other] { $count } Anfragen warten auf Ihre Entscheidung.
    }
group-requests-found =
    { $count ->
        [0] Keine Anfrage, die wartet, hat diese Wörter in Name, Adresse oder Gruppe.
        [one] 1 Anfrage, die wartet, hat diese Wörter in Name, Adresse oder Gruppe.
       *[other] { $count } Anfragen, die warten, haben diese Wörter in Name, Adresse oder Gruppe.
    }
group-requests-search = Name, Adresse oder Gruppe
group-requests-more = Es gibt weitere. Sie erscheinen hier, wenn Sie über diese entschieden haben.
group-requests-ends = Mitgliedschaft gültig bis
group-requests-ends-hint = Der letzte Tag in der Gruppe. Leer lassen für unbefristet.
group-requests-invalid-date = Das ist kein Tag. Schreiben Sie ihn zum Beispiel als 31.1.2027.
group-requests-reason-hint = Das liest die Person.
group-requests-no-reason = Nennen Sie den Grund: Die Person erfährt ihn.
group-requests-approved = { $name } ist in der Gruppe { $group }.
group-requests-rejected = { $name } wurde nicht in die Gruppe { $group } aufgenommen.
group-requests-still = { $name } wartet weiter auf die Gruppe { $group }. Darüber entscheidet nur die Administration, oder der Tag ist vorbei.
group-requests-gone = Eine Anfrage ist nicht mehr da: Die Person hat sie zurückgezogen.

group-ends-title = Mitgliedschaften, die bald enden
group-ends-count =
    { $count ->
        [0] In den nächsten zwei Monaten endet keine Mitgliedschaft in dieser Gruppe.
        [one] In den nächsten zwei Monaten endet 1 Mitgliedschaft in dieser Gruppe.
       *[other] In den nächsten zwei Monaten enden { $count } Mitgliedschaften in dieser Gruppe.
    }
group-ends-until = Gültig bis
group-ends-new = Neues Ablaufdatum
group-ends-extend = Verlängern
group-ends-done = Die Mitgliedschaften sind verlängert.
group-ends-partly = Nur ein Teil der gewählten Mitgliedschaften wurde verlängert ({ $count }).
group-ends-above = Niemand kann länger bleiben als in der Gruppe darüber. Dort muss zuerst verlängert werden.
group-ends-above-day = Niemand kann länger bleiben als in der Gruppe darüber. Wählen Sie spätestens den { $day }, oder lassen Sie zuerst dort verlängern.
group-ends-not-later = Wählen Sie einen Tag nach dem jetzigen letzten.
group-ends-left = Inzwischen hat jemand die Gruppe verlassen.
