# The group tree and the group detail page.
tree-title = Gruppen
tree-below-title = Untergruppen von { $group }
tree-all = Alle Gruppen
tree-new = Neue Gruppe
tree-search = Gruppen suchen
tree-top-count =
    { $count ->
        [one] { $number } Gruppe auf oberster Ebene
       *[other] { $number } Gruppen auf oberster Ebene
    }
tree-count =
    { $count ->
        [0] Hier gibt es noch keine Gruppe.
        [one] 1 Gruppe
       *[other] { $number } Gruppen
    }
tree-found =
    { $count ->
        [0] Keine Gruppe hat das in ihrem Namen.
        [one] 1 Gruppe hat das in ihrem Namen.
       *[other] { $number } Gruppen haben das in ihrem Namen.
    }
tree-group = Gruppe
tree-further = Untergruppen
tree-below =
    { $count ->
        [one] 1 Gruppe
       *[other] { $number } Gruppen
    }
tree-below-one = unter { $group }
tree-new-title = Neue Gruppe
tree-new-submit = Gruppe anlegen
tree-new-done = Die Gruppe { $group } ist angelegt. Fügen Sie als Nächstes Personen hinzu.

tree-unknown = Eine Gruppe mit diesem Namen steht Ihnen nicht zur Wahl.
tree-none-chosen = Keine

group-page-add = Mitglieder hinzufügen
group-page-search = Mitglieder suchen
group-page-filter = Welche Mitglieder
group-page-all = Alle
group-page-soon = Enden in den nächsten zwei Monaten
group-page-members =
    { $count ->
        [0] In dieser Gruppe ist noch niemand.
        [one] 1 Mitglied
       *[other] { $number } Mitglieder
    }
group-page-many =
    { $count ->
       *[other] Mehr als { $number } Mitglieder
    }
group-page-found =
    { $count ->
        [0] Kein Mitglied passt.
        [one] 1 Mitglied passt.
       *[other] { $number } Mitglieder passen.
    }
group-page-found-more = Noch wurden nicht alle Mitglieder durchgesehen. Auf der nächsten Seite können weitere stehen.
group-page-from = Ab
group-page-waiting =
    { $count ->
        [one] 1 Person möchte in die Gruppe
       *[other] { $number } Personen möchten in die Gruppe
    }
group-page-decide = Anfragen prüfen

group-page-end-title = Ablaufdatum festlegen…
group-page-end = Ablaufdatum speichern
group-page-remove = Aus { $group } entfernen
group-page-no-users = Sie haben niemanden ausgewählt, daher ist nichts geschehen.
group-page-remove-title =
    { $count ->
        [one] 1 Person aus der Gruppe entfernen?
       *[other] { $number } Personen aus der Gruppe entfernen?
    }
group-page-remove-below =
    { $count ->
        [0] Die Konten bleiben. Es sind zu viele, um das danach rückgängig zu machen.
        [one] Sie verlassen auch 1 Gruppe darunter. Die Konten bleiben. Es sind zu viele, um das danach rückgängig zu machen.
       *[other] Sie verlassen auch { $number } Gruppen darunter. Die Konten bleiben. Es sind zu viele, um das danach rückgängig zu machen.
    }
group-page-removed = { $name } ist nicht mehr in { $group }.
group-page-was-out = { $name } war schon nicht mehr in { $group }.
group-page-ends = { $name } hat einen neuen letzten Tag in { $group }.
group-page-was-ending = { $name } hatte diesen letzten Tag in { $group } schon.
group-page-endless = { $name } bleibt ohne letzten Tag in { $group }.
group-page-was-endless = { $name } hatte keinen letzten Tag in { $group }.
group-page-added = { $name } ist jetzt in { $group }.
group-page-was-in = { $name } war schon in { $group }.
group-page-back = Alles ist wieder wie zuvor.
group-page-not-back =
    { $count ->
        [one] Die Mitgliedschaft einer Person ließ sich nicht wiederherstellen: Inzwischen hat sich etwas geändert.
       *[other] Die Mitgliedschaften von { $number } Personen ließen sich nicht wiederherstellen: Inzwischen hat sich etwas geändert.
    }
group-page-not-gone = { $name } hat die Gruppe inzwischen verlassen.
group-page-not-above = { $name } ist noch nicht in der Gruppe darüber. Fragen Sie, wer sich um diese kümmert.
group-page-not-longer = { $name } kann nicht länger bleiben als in der Gruppe darüber. Zuerst muss der letzte Tag dort geändert werden.
group-page-not-over = { $name }: Dieser Tag ist vorbei, oder die Mitgliedschaft in der Gruppe darüber endet vorher.
group-page-not-many = { $name } ist in zu vielen Gruppen.
group-page-not-outranked = { $name }: Diese Gruppe verleiht Rechte, daher entscheidet nur die Administration, wer darin ist. Eigene Rechte kann niemand verlängern.

group-page-add-title = Mitglieder zu { $group } hinzufügen
group-page-add-above = Sie kommen auch in { $group }, wenn sie dort noch nicht sind.
group-page-add-who = Benutzer
group-page-add-hint = Benutzernamen oder E-Mail-Adressen, zeilenweise oder aus einer E-Mail oder Tabelle kopiert.
group-page-add-submit = Hinzufügen
group-page-add-no-users = Schreiben Sie, wer hinzukommen soll.
group-page-add-many = Höchstens { $count } Personen können auf einmal hinzukommen.
group-page-add-unknown = So heißt hier niemand: { $names }
tree-empty = Keine Gruppen
tree-empty-text = Gruppen geben ihren Mitgliedern Rollen und Zugang zu Anwendungen.
group-page-member-list = Mitglieder
group-page-membership = Mitgliedschaft
group-page-empty = Keine Mitglieder
group-page-no-expiry = Unbefristet
group-page-selected = Ausgewählte Mitglieder
group-page-add-list = Oder eine Liste einfügen
group-page-add-invite-hint = Benutzernamen oder E-Mail-Adressen, zeilenweise. Adressen ohne Konto werden eingeladen.
group-page-invite = Einladen
group-page-invite-title = Neue Benutzer in { $group } einladen?
group-page-invite-text = Diese Adressen haben kein Konto und erhalten eine Einladung: { $addresses }
group-page-invite-known = Bestehende Benutzer, die sofort hinzugefügt werden: { $count }
group-page-invite-submit = Hinzufügen und einladen
group-page-invite-no-expiry = Eine Einladung kann kein Ablaufdatum setzen. Entfernen Sie das Datum oder die Adressen ohne Konto: { $addresses }
group-page-manager-choose = Wählen Sie einen Benutzer aus den Treffern.
group-page-no-managers = Diese Gruppe hat keine eigenen Verwalter.
group-page-no-subgroups = Diese Gruppe hat keine Untergruppen.
group-page-parent-hint = Leer lassen für eine Gruppe auf oberster Ebene.
group-page-danger = Gefahrenbereich
group-page-delete-hint = Vor dem Löschen sehen Sie, wo die Gruppe verwendet wird. Die Mitglieder behalten ihre Konten.
group-page-subject = Wen meinen Sie mit „{ $text }“?

group-page-managers = Verwalter
group-page-all-members = alle in { $group }
group-page-manager-title = Verwalter für { $group } hinzufügen
group-page-manager-text = Die Person entscheidet, wer in dieser Gruppe und in allen darunter ist.
group-page-manager-who = Benutzer
group-page-manager-submit = Verwalter hinzufügen
group-page-manager-remove = Entfernen
group-page-manager-added = { $name } kümmert sich jetzt um die Gruppe.
group-page-manager-removed = { $name } kümmert sich nicht mehr um die Gruppe.
group-page-manager-is = { $name } kümmert sich schon um die Gruppe.
group-page-manager-is-not = { $name } hat sich schon nicht mehr um die Gruppe gekümmert oder tut es über eine andere Gruppe.
group-page-manager-gone = { $name }: Inzwischen hat sich etwas geändert, daher ist nichts geschehen.
group-page-manager-many = Um die Gruppe kümmern sich schon so viele wie möglich. Entfernen Sie zuerst jemanden.

group-page-all-below =
    { $count ->
       *[other] Alle { $number } Gruppen darunter
    }
group-page-more = Mehr
group-page-full-name = Ganzer Name
group-page-name = Name
group-page-name-hint = Ohne die Namen der Gruppen darüber.
group-page-description = Beschreibung
group-page-change = Gruppe bearbeiten
group-page-change-description = Beschreibung ändern
group-page-change-title = { $group } ändern
group-page-save = Speichern
group-page-saved = Gespeichert.
group-page-name-taken = Eine Gruppe mit diesem Namen gibt es schon.
group-page-name-long = Der ganze Name wäre zu lang, oder zu viele Gruppen stünden übereinander.
group-page-name-below = Unter dieser Gruppe sind zu viele andere für einen längeren Namen.
group-page-invalid-name = Das kann kein Name sein. Er enthält keinen Schrägstrich und beginnt nicht mit einem Punkt.
group-page-invalid-description = Die Beschreibung ist zu lang oder enthält Zeichen, die sich nicht zeigen lassen.
group-page-new-below = Neue Untergruppe
group-page-labels = Labels
group-page-labels-change = Labels ändern
group-page-labels-title = Labels von { $group }
group-page-labels-text = Diese lesen Programme. Mit wlcg.optional-group enthält der Claim wlcg.groups die Gruppe nur auf Anfrage.
group-page-labels-hint = Eines pro Zeile, zum Beispiel example.org/site=Bonn
group-page-invalid-label = Eines davon kann kein Label sein oder steht doppelt da.

group-page-parent = Übergeordnete Gruppe
group-page-move = Verschieben
group-page-move-title = { $group } verschieben
group-page-move-text = Alle Gruppen darunter kommen mit. Anwendungen kennen sie danach unter ihrem neuen ganzen Namen.
group-page-move-is = Die Gruppe war schon dort.
group-page-move-sure = { $group } verschieben?
group-page-move-joins =
    { $count ->
        [one] Ihr Mitglied kommt auch in { $group } und bleibt in den Gruppen, die jetzt darüber sind.
       *[other] Ihre { $count } Mitglieder kommen auch in { $group } und bleiben in den Gruppen, die jetzt darüber sind.
    }
group-page-moved = Die Gruppe hat ihren neuen Platz.
group-page-move-cycle = Eine Gruppe kann nicht unter sich selbst sein.
group-page-move-below = Unter dieser Gruppe sind zu viele andere, um sie auf einmal zu verschieben. Verschieben Sie zuerst diese.
group-page-move-members = Diese Gruppe hat zu viele Mitglieder, um sie auf einmal zu verschieben, oder eines davon kann nicht in der Gruppe darüber sein.

group-page-delete = { $group } löschen
group-page-delete-title = { $group } löschen?
group-page-delete-effect = Die Gruppe und ihre Mitgliedschaften werden gelöscht. Das lässt sich nicht zurücknehmen.
group-page-delete-links = Diese Einladungslinks funktionieren dann nicht mehr: { $list }.
group-page-delete-members =
    { $count ->
        [0] Niemand ist darin.
        [one] 1 Person ist darin. Das Konto bleibt.
       *[other] { $number } Personen sind darin. Ihre Konten bleiben.
    }
group-page-delete-many =
    { $count ->
       *[other] Mehr als { $number } Personen sind darin. Ihre Konten bleiben.
    }
group-page-delete-below =
    { $count ->
        [one] 1 Gruppe darunter wird auch gelöscht.
       *[other] { $number } Gruppen darunter werden auch gelöscht.
    }
group-page-delete-policies =
    { $count ->
        [one] 1 Zugriffsregel für ihre Mitglieder wirkt nicht mehr.
       *[other] { $number } Zugriffsregeln für ihre Mitglieder wirken nicht mehr.
    }
group-page-delete-roles =
    { $count ->
        [one] Ihre Mitglieder verlieren 1 Rolle.
       *[other] Ihre Mitglieder verlieren { $number } Rollen.
    }
group-page-delete-first =
    { $count ->
       *[other] Mehr als { $number } Gruppen sind unter dieser. Löschen oder verschieben Sie zuerst einige davon.
    }
group-page-deleted = { $group } ist gelöscht.
group-page-not-deleted = Die Gruppe ist noch da: Darunter hat sich etwas geändert, oder nur die Administration kann sie löschen.
referrers-reject = Löschen ist nicht möglich, solange es hier verwendet wird: { $list }.
referrers-cascade = Beim Löschen entfällt auch: { $list }.
referrer-setting = Einstellung { $name }
referrer-source = Identitätsquelle { $name }
referrer-scope-policy = Scope-Richtlinie { $name }
referrer-exchange-policy = Token-Tausch-Richtlinie { $name }
referrer-cedar = Richtlinien von { $name }
referrer-subscription = Ereignisabonnement { $name }
referrer-organisation = Organisation { $name }
referrer-vo = virtuelle Organisation { $name }
referrer-custom-claim = eigener Claim { $name }
referrer-client = Eintrag in der Anwendung { $name }
referrer-role = Rolle „{ $name }“
referrer-assignment = Zuweisung der Rolle „{ $name }“
group-name-locked = Eine virtuelle Organisation oder eine Identitätsquelle findet diese Gruppe über ihren Namen. Sie lässt sich daher weder umbenennen noch verschieben.
group-name-not-migrated = Diese Gruppe lässt sich umbenennen oder verschieben, sobald die Aktualisierung abgeschlossen ist.
group-name-reserved = Eine Einstellung oder Richtlinie verweist auf eine fehlende Gruppe dieses Namens. Wählen Sie einen anderen Namen oder fragen Sie die Administration.
group-name-in-policy = Die Richtlinie einer Anwendung nennt diese Gruppe oder eine Untergruppe. Bitten Sie die Administration, sie umzubenennen oder zu verschieben.
group-name-is-id = Dieser Name ist die ID einer anderen Gruppe. Wählen Sie einen anderen Namen.
referrer-sign-in-rule = Anmelderegel { $name }
referrer-hook = Hook { $name }
