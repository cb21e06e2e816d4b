# Scope policies, scopes, token exchange policies and the explanation of scope decisions.
policy-title = Wer was nutzen darf
policy-pages = Zugriffsregeln
policy-tab-rules = Regeln
policy-tab-scopes = Berechtigungen
policy-tab-exchange = Token-Tausch
policy-tab-explain = Warum?
policy-intro = Ohne Regel bekommt niemand eine Berechtigung. Was über eine Person gesagt ist, gilt vor dem, was über ihre Gruppen gesagt ist, und das vor dem, was über alle gesagt ist. Widersprechen sich zwei Regeln für dieselben Personen, gilt die, die verbietet.
policy-add = Regel hinzufügen
policy-count =
    { $count ->
        [0] Keine Regel enthält diese Wörter.
        [one] 1 Regel
       *[other] { $number } Regeln
    }
policy-search = Person, Gruppe oder Berechtigung
policy-none = Es gibt noch keine Regel: Anwendungen erfahren, wer jemand ist, und sonst nichts.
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
policy-back = Alle Regeln
policy-changed-on = Geändert am { $day }
policy-new-title = Was soll die Regel sagen?
policy-rule = Erlaubt oder verbietet sie?
policy-rule-permit = Sie erlaubt
policy-rule-deny = Sie verbietet
policy-rule-deny-hint = Gilt mehr als eine Regel, die denselben Personen dasselbe erlaubt.
policy-for = Für wen?
policy-for-all-users = Für alle
policy-for-group = Für die Mitglieder einer Gruppe
policy-for-user = Für eine Person
policy-subject = Für welche Gruppe oder Person?
policy-subject-hint = Der ganze Name der Gruppe, zum Beispiel array/pulsars, oder ein Benutzername oder eine E-Mail-Adresse. Leer, wenn sie für alle gilt.
policy-scopes = Welche Berechtigungen?
policy-scopes-hint = Eine in jeder Zeile. Leer: alle.
policy-matching = Wie sind sie gemeint?
policy-matching-equal = Genau so geschrieben
policy-matching-path = Mit allem darunter
policy-matching-path-hint = Mit storage.read:/data ist auch /data/raw gemeint.
policy-matching-pattern = Als Muster
policy-matching-pattern-hint = Reguläre Ausdrücke, die auf die ganze Berechtigung passen.
policy-note = Notiz
policy-note-hint = Für alle, die sich um diese Regeln kümmern: warum es sie gibt.
policy-save = Regel speichern
policy-delete = Regel löschen
policy-mean = Wen oder was meinen Sie mit „{ $text }“?
policy-no-group = Eine solche Gruppe gibt es nicht.
policy-no-user = Eine solche Person gibt es nicht.
policy-no-application = Mit „{ $text }“ wurde keine Anwendung gefunden. Schreiben Sie stattdessen ihre ID.
policy-no-subject = Nennen Sie die Gruppe oder die Person.
policy-both = Sie haben „Für alle“ gewählt und jemanden genannt. Lassen Sie das leer, oder wählen Sie, wen Sie meinen.
policy-choose = Bitte wählen Sie eins davon.
policy-bad-scope = „{ $scope }“ kann keine Berechtigung sein.
policy-bad-path = „{ $scope }“ braucht einen Pfad, wie in storage.read:/data.
policy-bad-pattern = „{ $scope }“ ist kein Muster, oder ein zu großes.
policy-scopes-needed = Nennen Sie die Berechtigungen: Nur „Genau so geschrieben“ kann alle meinen.
policy-too-many-scopes = Das sind zu viele Berechtigungen für eine Regel.
policy-bad-note = Die Notiz ist zu lang oder hat Zeichen, die man nicht sieht.
policy-same = Eine andere Regel sagt dasselbe.
policy-too-many = Mehr Regeln, oder Muster darin, kann es nicht geben. Löschen Sie zuerst eine.
policy-clash = Jemand anders hat diese Regel inzwischen geändert. Jetzt sagt sie: „{ $rule }“ Speichern Sie noch einmal, um sie zu ersetzen.
policy-done = Ab jetzt gilt: { $rule }
policy-done-deleted = Gelöscht: { $rule }
policy-gone = Das war schon gelöscht.

# Confirmation before a scope policy is deleted.
policy-delete-title = Diese Regel löschen?
policy-loses =
    { $count ->
        [one] 1 Person kann das dann nicht mehr nutzen, wenn es keine andere Regel erlaubt.
       *[other] { $number } Personen können das dann nicht mehr nutzen, wenn es keine andere Regel erlaubt.
    }
policy-gains =
    { $count ->
        [one] 1 Person kann das dann nutzen, wenn es eine andere Regel erlaubt.
       *[other] { $number } Personen können das dann nutzen, wenn es eine andere Regel erlaubt.
    }
policy-more-than = Mehr als { $number }
policy-last = Dann erlaubt keine Regel mehr etwas: Anwendungen erfahren, wer jemand ist, und sonst nichts.

# Scopes.
policy-scopes-title = Worum Anwendungen bitten können
policy-scopes-intro = Das lesen alle, wenn eine Anwendung um die Berechtigung bittet.
policy-scopes-add = Berechtigung hinzufügen
policy-scopes-count =
    { $count ->
        [0] Keine Berechtigung enthält diese Wörter.
        [one] 1 Berechtigung
       *[other] { $number } Berechtigungen
    }
policy-scopes-search = Name oder Worte einer Berechtigung
policy-scopes-file = berechtigungen
policy-scope-restricted = Nur die Administration gibt sie Anwendungen.
policy-scope-default = Neue Anwendungen haben sie.
policy-scope-path = Ihr folgt ein Pfad.
policy-scope-plain = Anwendungen haben sie, wenn jemand sie ihnen gibt.
policy-scope-back = Alle Berechtigungen
policy-scope-new-title = Worum sollen Anwendungen bitten können?
policy-scope-value = Wie heißt die Berechtigung?
policy-scope-value-hint = So, wie Anwendungen um sie bitten, zum Beispiel beam.control.
policy-scope-text = Was kann eine Anwendung damit tun?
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
policy-exchange-title = Wer Token tauschen darf
policy-exchange-intro = Ein Dienst, dem ein Token geschickt wurde, kann es gegen ein eigenes tauschen und so für dieselbe Person weitermachen. Ohne Regel kann das niemand. Es gilt die Regel, die beide Anwendungen am genauesten nennt; von zwei gleichen die, die verbietet.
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
policy-exchange-none = Es gibt noch keine Regel, daher wird kein Token getauscht.
policy-exchange-new-title = Wer darf wessen Token tauschen?
policy-exchange-to = Welche Anwendung tauscht?
policy-exchange-to-hint = Die, der die Token geschickt werden: ihre ID oder ihr Name. Leer: jede.
policy-exchange-from = Wessen Token?
policy-exchange-from-hint = Die Anwendung, die benutzt wird: ihre ID oder ihr Name. Leer: jede.
policy-exchange-denied = Eine Regel, die verbietet, gilt für alle Berechtigungen: Lassen Sie das leer.
policy-exchange-delete-may = Dann gibt es dort keine Token mehr im Tausch, wenn es keine andere Regel erlaubt. Was schon getauscht ist, bleibt.
policy-exchange-delete-not = Dann werden dort Token getauscht, wenn es eine andere Regel erlaubt.

# The page that explains why a user gets a scope.
policy-explain-title = Warum bekäme jemand eine Berechtigung?
policy-explain-user = Wer?
policy-explain-user-hint = Ein Benutzername oder eine E-Mail-Adresse. Leer: Die Anwendung bittet für sich selbst.
policy-explain-application = In welcher Anwendung?
policy-explain-application-hint = Ihre ID oder ihr Name.
policy-explain-which = Nennen Sie die Anwendung.
policy-explain-scopes = Welche Berechtigungen?
policy-explain-scopes-hint = Mit Leerzeichen dazwischen. Leer: was die Anwendung bekommt, wenn sie keine nennt.
policy-explain-submit = Grund zeigen
policy-explain-all = { $name } bekommt das.
policy-explain-some = { $name } bekommt einen Teil davon.
policy-explain-nothing = { $name } bekommt nichts davon.
policy-explain-no-token = { $name } bekommt gar kein Token.
policy-explain-yes-rule = { $scope }: ja. { $rule }
policy-explain-no-rule = { $scope }: nein. { $rule }
policy-explain-document = Das Metadatendokument der Anwendung ist ungültig, fehlt oder ist nicht mehr erlaubt.
policy-explain-owner = Die Anwendung gehört niemandem oder einer Person, die nicht aktiv ist.
policy-explain-owners-scope = { $scope }: nein. Die Anwendung gehört niemandem oder einer Person, die nicht aktiv ist.
policy-explain-unruled = { $scope }: nein. Keine Regel erlaubt es.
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
policy-explain-unsigned = Zuerst müssen die Nutzungsregeln unterschrieben werden.
policy-explain-factor = Die Person muss sich zuerst mit einem zweiten Faktor anmelden.
policy-explain-restricted = Der Zugang zum Client ist beschränkt, und die Person hat keine der zugelassenen Gruppen oder Rollen.
policy-explain-profile = Zuerst muss das Profil vervollständigt werden.
policy-explain-too-large = Das Token wäre zu groß: Bitten Sie um weniger Berechtigungen.
policy-explain-custom-claim = Ein eigener Claim kann nicht berechnet werden.
policy-block-parents = Auch die Ordner darüber verbieten
policy-block-parents-hint = Sonst öffnet storage.read:/ auch ein verbotenes /secret.
policy-block-parents-unfit = Das gilt nur für eine Regel, die einen Ordner mit allem darunter verbietet.
policy-parents-blocked = Auch die Ordner darüber sind verboten.
policy-attribute = Nur mit diesem Attribut
policy-attribute-hint = Ein Name und ein Wert, etwa site=cern.
policy-only-with = Nur mit dem Attribut { $attribute }.
