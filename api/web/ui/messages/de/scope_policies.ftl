# Scope policies, scopes, token exchange policies and the explanation of scope decisions.
policy-pages = Richtlinien
policy-tab-rules = Scope-Richtlinien
policy-tab-scopes = Scopes
policy-tab-exchange = Token-Tausch
policy-tab-explain = Zugriff prüfen
policy-intro = Ohne Richtlinie bekommt niemand eine Berechtigung. Was über eine Person gesagt ist, gilt vor dem, was über ihre Gruppen gesagt ist, und das vor dem, was über alle gesagt ist. Widersprechen sich zwei Richtlinien für dieselben Personen, gilt die, die verbietet.
policy-add = Richtlinie hinzufügen
policy-count =
    { $count ->
        [0] Keine Richtlinie enthält diese Wörter.
        [one] 1 Richtlinie
       *[other] { $number } Richtlinien
    }
policy-search = Benutzer, Gruppe oder Scope
policy-none = Es gibt noch keine Richtlinie: Anwendungen erfahren, wer jemand ist, und sonst nichts.
policy-file = zugriffsregeln

# Scope policy summaries. $what is a list of scopes.
policy-all-may = Alle dürfen { $what } nutzen.
policy-all-may-any = Alle dürfen jede Berechtigung nutzen.
policy-all-not = Niemand darf { $what } nutzen.
policy-all-not-any = Niemand darf irgendeine Berechtigung nutzen.
policy-group-may = Mitglieder von { $name } dürfen { $what } nutzen.
policy-group-may-any = Mitglieder von { $name } dürfen jede Berechtigung nutzen.
policy-group-not = Niemand aus { $name } darf { $what } nutzen.
policy-group-not-any = Niemand aus { $name } darf irgendeine Berechtigung nutzen.
policy-user-may = { $name } darf { $what } nutzen.
policy-user-may-any = { $name } darf jede Berechtigung nutzen.
policy-user-not = { $name } darf nicht { $what } nutzen.
policy-user-not-any = { $name } darf keine Berechtigung nutzen.
policy-gone-group = einer gelöschten Gruppe
policy-or = { $items } oder { $last }
policy-below = { $scope } unterhalb von { $path }
policy-any-path = { $scope } mit jedem Pfad
policy-like = Berechtigungen nach dem Muster { $pattern }
policy-more-scopes = { $number } weitere

# The scope policy detail page and form.
policy-changed-on = Geändert am { $day }
policy-new-title = Neue Scope-Richtlinie
policy-rule = Wirkung
policy-rule-permit = Erlauben
policy-rule-deny = Verweigern
policy-rule-deny-hint = Gilt mehr als eine Richtlinie, die denselben Personen dasselbe erlaubt.
policy-for = Gilt für
policy-for-all-users = Alle Benutzer
policy-for-group = Für die Mitglieder einer Gruppe
policy-for-user = Einen Benutzer
policy-scopes = Scopes
policy-scopes-hint = Einer pro Zeile, etwa storage.read:/data. Leer lassen für alle Scopes.
policy-ambiguous-scopes = Auf einen Pfad folgt ein Komma oder Semikolon, das auch dazugehören könnte. Schreiben Sie jeden Scope in eine eigene Zeile. Einen Pfad mit einem solchen Zeichen können Sie nur über die API hinzufügen.
policy-matching = Vergleich
policy-matching-equal = Genau so geschrieben
policy-matching-path = Mit allem darunter
policy-matching-path-hint = Mit storage.read:/data ist auch /data/raw gemeint.
policy-matching-pattern = Als Muster
policy-matching-pattern-hint = Reguläre Ausdrücke, die auf die ganze Berechtigung passen.
policy-note = Notiz
policy-note-hint = Für alle, die sich um diese Richtlinien kümmern: warum es sie gibt.
policy-save = Richtlinie speichern
policy-delete = Richtlinie löschen
policy-no-group = Eine solche Gruppe gibt es nicht.
policy-no-user = Eine solche Person gibt es nicht.
policy-no-application = Wählen Sie eine Anwendung aus den Treffern für „{ $text }“ oder geben Sie ihre Client-ID ein.
policy-no-subject = Nennen Sie die Gruppe oder die Person.
policy-both = Das passt nicht zu Ihrer Auswahl unter „Gilt für“. Entfernen Sie es oder ändern Sie die Auswahl.
policy-choose = Bitte wählen Sie eins davon.
policy-bad-scope = „{ $scope }“ kann keine Berechtigung sein.
policy-bad-path = „{ $scope }“ braucht einen Pfad, wie in storage.read:/data.
policy-bad-pattern = „{ $scope }“ ist kein Muster, oder ein zu großes.
policy-scopes-needed = Nennen Sie die Berechtigungen: Nur „Genau so geschrieben“ kann alle meinen.
policy-too-many-scopes = Das sind zu viele Berechtigungen für eine Richtlinie.
policy-bad-note = Die Notiz ist zu lang oder hat Zeichen, die man nicht sieht.
policy-same = Eine andere Richtlinie sagt dasselbe.
policy-too-many = Mehr Richtlinien, oder Muster darin, kann es nicht geben. Löschen Sie zuerst eine.
policy-clash = Jemand anders hat diese Richtlinie inzwischen geändert. Jetzt sagt sie: „{ $rule }“ Speichern Sie noch einmal, um sie zu ersetzen.
policy-done = Ab jetzt gilt: { $rule }
policy-done-deleted = Gelöscht: { $rule }
policy-gone = Das war schon gelöscht.

# Confirmation before a scope policy is deleted.
policy-delete-effect = Das kann ändern, welchen Zugriff Anwendungen künftig erhalten.
policy-delete-title = Diese Richtlinie löschen?
policy-loses =
    { $count ->
        [one] 1 Person kann das dann nicht mehr nutzen, wenn es keine andere Richtlinie erlaubt.
       *[other] { $number } Personen können das dann nicht mehr nutzen, wenn es keine andere Richtlinie erlaubt.
    }
policy-gains =
    { $count ->
        [one] 1 Person kann das dann nutzen, wenn es eine andere Richtlinie erlaubt.
       *[other] { $number } Personen können das dann nutzen, wenn es eine andere Richtlinie erlaubt.
    }
policy-more-than = Mehr als { $number }
policy-last = Dann erlaubt keine Richtlinie mehr etwas: Anwendungen erfahren, wer jemand ist, und sonst nichts.

# Scopes.
policy-scopes-intro = Das lesen alle, wenn eine Anwendung um die Berechtigung bittet.
policy-scopes-add = Berechtigung hinzufügen
policy-scopes-count =
    { $count ->
        [0] Keine Berechtigung enthält diese Wörter.
        [one] 1 Berechtigung
       *[other] { $number } Berechtigungen
    }
policy-scopes-search = Name oder Beschreibung
policy-scopes-file = berechtigungen
policy-scope-restricted = Nur die Administration gibt sie Anwendungen.
policy-scope-default = Neue Anwendungen haben sie.
policy-scope-path = Ihr folgt ein Pfad.
policy-scope-plain = Anwendungen haben sie, wenn jemand sie ihnen gibt.
policy-scope-new-title = Neuer Scope
policy-scope-value = Name des Scopes
policy-scope-value-hint = So, wie Anwendungen um sie bitten, zum Beispiel beam.control.
policy-scope-text = Beschreibung
policy-scope-text-hint = Das lesen alle, wenn eine Anwendung bittet. Es setzt „Die Anwendung kann“ fort, zum Beispiel: den Strahl bewegen.
policy-scope-save = Berechtigung speichern
policy-scope-delete = Berechtigung löschen
policy-scope-usual = Zurück zu den üblichen Worten
policy-scope-delete-title = { $scope } löschen?
policy-scope-delete-text = Niemand kann sie dann noch Anwendungen geben. Die sie haben, behalten sie, und statt Ihrer Worte steht dort ihr Name.
policy-scope-bad-value = Eine Berechtigung hat Buchstaben, Ziffern und Zeichen, und keine Leerzeichen.
policy-scope-power = Was so beginnt, gibt Macht über Konten. Wählen Sie einen anderen Namen.
policy-scope-taken = Diese gibt es schon.
policy-scope-bad-path = Lassen Sie den Pfad weg: Schreiben Sie nur, was davor steht.
policy-scope-openid = Ohne openid könnte sich niemand anmelden: Es bleibt für alle Anwendungen offen.
policy-scope-bad-text = Diese Worte sind zu lang oder haben Zeichen, die man nicht sieht.
policy-scope-either = Neue Anwendungen können nicht haben, was nur die Administration gibt.
policy-scope-too-many = Mehr Berechtigungen kann es nicht geben. Löschen Sie zuerst eine.
policy-scope-done = Gespeichert: { $scope }
policy-scope-done-deleted = Gelöscht: { $scope }

# Token exchange policies.
policy-exchange-intro = Ein Dienst, dem ein Token geschickt wurde, kann es gegen ein eigenes tauschen und so für dieselbe Person weitermachen. Ohne Richtlinie kann das niemand. Es gilt die Richtlinie, die beide Anwendungen am genauesten nennt; von zwei gleichen die, die verbietet.
policy-exchange-all-may = Jede Anwendung darf Token von { $from } tauschen.
policy-exchange-all-not = Keine Anwendung darf Token von { $from } tauschen.
policy-exchange-one-may = { $to } darf Token von { $from } tauschen.
policy-exchange-one-not = { $to } darf keine Token von { $from } tauschen.
policy-exchange-with-may = Anwendungen mit { $to } dürfen Token von { $from } tauschen.
policy-exchange-with-not = Anwendungen mit { $to } dürfen keine Token von { $from } tauschen.
policy-exchange-any = beliebigen Anwendungen
policy-exchange-with = Anwendungen mit { $scope }
policy-exchange-only = Nur für { $what }.
policy-exchange-but = Nicht für { $what }.
policy-exchange-nothing = Für gar keine Berechtigung.
policy-exchange-search = Anwendung oder Berechtigung
policy-exchange-none = Es gibt noch keine Richtlinie, daher wird kein Token getauscht.
policy-exchange-heading = Richtlinie für den Token-Austausch
policy-exchange-new-title = Neue Token-Tausch-Richtlinie
policy-exchange-to = Tauschende Anwendung
policy-exchange-to-hint = Der Dienst, der die Tokens erhält. Leer lassen für jede Anwendung.
policy-exchange-from = Ursprüngliche Anwendung
policy-exchange-from-hint = Die Anwendung, bei der sich Benutzer anmelden. Leer lassen für jede Anwendung.
policy-exchange-denied = Eine Richtlinie, die verbietet, gilt für alle Berechtigungen: Lassen Sie das leer.
policy-exchange-delete-may = Dann gibt es dort keine Token mehr im Tausch, wenn es keine andere Richtlinie erlaubt. Was schon getauscht ist, bleibt.
policy-exchange-delete-not = Dann werden dort Token getauscht, wenn es eine andere Richtlinie erlaubt.

# The page that explains why a user gets a scope.
policy-explain-user = Benutzer
policy-explain-user-hint = Leer lassen, wenn die Anwendung ein Token für sich selbst anfordert.
policy-explain-application = Anwendung
policy-explain-which = Wählen Sie eine Anwendung.
policy-explain-scopes = Angeforderte Scopes
policy-explain-scopes-hint = Mit Leerzeichen dazwischen. Leer: was die Anwendung bekommt, wenn sie keine nennt.
policy-explain-submit = Prüfen
policy-explain-all = { $name } erhält alle angeforderten Scopes.
policy-explain-some = { $name } erhält einen Teil der angeforderten Scopes.
policy-explain-nothing = { $name } erhält keinen der angeforderten Scopes.
policy-explain-no-token = { $name } bekommt gar kein Token.
policy-explain-yes-rule = { $scope }: ja. { $rule }
policy-explain-no-rule = { $scope }: nein. { $rule }
policy-explain-document = Das Metadatendokument der Anwendung ist ungültig, fehlt oder ist nicht mehr erlaubt.
policy-explain-owner = Die Anwendung gehört niemandem oder einer Person, die nicht aktiv ist.
policy-explain-owners-scope = { $scope }: nein. Die Anwendung gehört niemandem oder einer Person, die nicht aktiv ist.
policy-explain-unruled = { $scope }: nein. Keine Richtlinie erlaubt es.
policy-explain-openid = { $scope }: ja. Das bekommen alle.
policy-explain-itself = { $scope }: ja. Die Anwendung hat es.
policy-explain-role = { $scope }: nein. Das gibt Macht über die Organisation und braucht eine Rolle, die { $name } nicht hat.
policy-explain-not-held = { $scope }: nein. Die Anwendung darf nicht darum bitten, und bekommt nichts, wenn sie es tut.
policy-explain-not-member = { $scope }: nein. Sie ist für Mitglieder dieser Gruppe, und die Anwendung bekommt nichts, wenn sie so bittet.
policy-explain-malformed = { $scope }: nein. So schreibt man keine Berechtigung, und die Anwendung bekommt nichts, wenn sie so bittet.
policy-explain-suspended-application = Die Anwendung ist gesperrt.
policy-explain-no-users = Bei dieser Anwendung kann sich niemand anmelden.
policy-explain-not-itself = Diese Anwendung kann nicht für sich selbst bitten.
policy-explain-suspended = Das Konto ist gesperrt.
policy-explain-ended = Das Konto ist abgelaufen.
policy-explain-password = Zuerst muss ein neues Passwort gewählt werden.
policy-explain-unsigned = Zuerst muss die Nutzungsrichtlinie akzeptiert werden.
policy-explain-factor = Die Person muss sich zuerst mit einem zweiten Faktor anmelden.
policy-explain-restricted = Der Zugriff ist beschränkt, und keine der nötigen Gruppen oder Rollen liegt vor.
policy-explain-profile = Zuerst muss das Profil vervollständigt werden.
policy-explain-too-large = Das Token wäre zu groß: Bitten Sie um weniger Berechtigungen.
policy-explain-custom-claim = Ein eigener Claim kann nicht berechnet werden.
policy-block-parents = Auch die Ordner darüber verbieten
policy-block-parents-hint = Sonst öffnet storage.read:/ auch ein verbotenes /secret.
policy-block-parents-unfit = Das gilt nur für eine Richtlinie, die einen Ordner mit allem darunter verbietet.
policy-parents-blocked = Auch die Ordner darüber sind verboten.
policy-attribute = Nur mit diesem Attribut
policy-attribute-hint = Ein Name und ein Wert, etwa site=cern.
policy-only-with = Nur mit dem Attribut { $attribute }.
policy-section-intro = Legen Sie fest, was Benutzer und Anwendungen dürfen.
policy-all-roles = Alle Anwendungsrollen
policy-danger = Gefahrenbereich
policy-cancel = Abbrechen
policy-group = Gruppe
policy-scope-clients = Anwendungen, die ihn haben: { $list }.
referrers-kept = Verwendet von: { $list }.
policy-explain-intro = Zeigt, ob ein Benutzer eine Anwendung nutzen kann, welche Scopes er erhält und warum. Es wird kein Token ausgestellt.
policy-explain-admits-group = { $application } lässt Mitglieder von { $name } zu.
policy-explain-admits-role = { $application } lässt Benutzer mit der Rolle { $name } zu.
policy-explain-admits-none = { $application } lässt noch keine Gruppe oder Rolle zu.
policy-explain-proxy = { $name } wird von der Forward-Authentifizierung abgewiesen.
policy-explain-proxy-name = Eine Scope-Richtlinie verweigert den Scope profile, den die Anwendung für den Benutzernamen braucht.
policy-explain-proxy-groups = Die Gruppen des Benutzers passen nicht in einen Header. Entfernen Sie den Scope groups aus der Anwendung oder den Benutzer aus einigen Gruppen.
app-policies-rules = Richtlinientext
app-policies-affected =
    { $count ->
        [one] { $number } Benutzer würde Zugriff gewinnen oder verlieren.
       *[other] { $number } Benutzer würden Zugriff gewinnen oder verlieren.
    }
app-policies-partial = Nicht alle Benutzer konnten rechtzeitig geprüft werden; es können mehr sein.
app-policies-active = Aktiv
app-policies-open = Richtlinien öffnen
app-policies-none = Noch keine Anwendung hat Cedar-Richtlinien
app-policies-none-text = Wählen Sie eine Anwendung, um mit einem funktionierenden Beispiel zu beginnen.
app-policies-empty = Diese Anwendung hat keine Richtlinien, daher werden alle ihre Entscheidungsanfragen abgelehnt.
app-policies-example = Der Editor beginnt mit einem funktionierenden Beispiel. Passen Sie es an: Es gilt erst nach dem Speichern.
app-policies-names = In Richtlinien verfügbar
app-policies-line = Die Zeile lautet: { $text }
app-policies-try = Anfrage testen
app-policies-try-intro = Zeigt die Entscheidung, die die Anwendung nach ihren gespeicherten Richtlinien erhält.
app-policies-action = Ressourcentyp und Aktion
app-policies-resource = Ressourcen-ID
app-policies-properties = Eigenschaften der Ressource (JSON)
app-policies-context = Kontext (JSON)
app-policies-bad-json = Geben Sie ein JSON-Objekt ein: { $reason }
app-policies-permitted = Erlaubt für { $name }
app-policies-denied = Verweigert für { $name }
app-policies-inactive = Der Benutzer kann sich nicht anmelden.
app-policies-unfit = Die Anfrage passt nicht zum Schema.
app-policies-forbidden = Eine forbid-Richtlinie greift.
app-policies-forbid-failed = Eine forbid-Richtlinie ließ sich nicht auswerten.
app-policies-not-permitted = Keine permit-Richtlinie greift.
app-policies-forbidden-by = Verboten durch { $name }.
app-policies-failed-policy = { $name } ließ sich nicht auswerten. Vielleicht fehlt eine Eigenschaft.
app-policies-by-role = Die Rolle { $name } würde es erlauben.
app-policies-by-group = Die Mitgliedschaft in { $name } würde es erlauben.
policy-numbered = Scope-Richtlinie { $number }
policy-choose-user = Wählen Sie einen Benutzer.
app-policies-roles = Rollen
app-policies-start = Richtlinien für eine Anwendung schreiben
policy-all-scopes = Alle Scopes
policy-badge-restricted = Eingeschränkt
policy-badge-default = Standard
policy-badge-path = Mit Pfad
