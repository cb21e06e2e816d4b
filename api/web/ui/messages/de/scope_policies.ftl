# Wer welche Berechtigung bekommt, in Sätzen: Regeln, Berechtigungen, Token-Tausch, und warum jemand eine bekommt.
rules-of-access-title = Wer was nutzen darf
rules-of-access-pages = Zugriffsregeln
rules-of-access-tab-rules = Regeln
rules-of-access-tab-scopes = Berechtigungen
rules-of-access-tab-exchange = Token-Tausch
rules-of-access-tab-why = Warum?
rules-of-access-intro = Ohne Regel bekommt niemand eine Berechtigung. Was über eine Person gesagt ist, gilt vor dem, was über ihre Gruppen gesagt ist, und das vor dem, was über alle gesagt ist. Widersprechen sich zwei Regeln für dieselben Personen, gilt die, die verbietet.
rules-of-access-add = Regel hinzufügen
rules-of-access-count =
    { $count ->
        [0] Keine Regel enthält diese Wörter.
        [one] 1 Regel
       *[other] { $number } Regeln
    }
rules-of-access-search = Person, Gruppe oder Berechtigung
rules-of-access-none = Es gibt noch keine Regel: Anwendungen erfahren, wer jemand ist, und sonst nichts.
rules-of-access-file = zugriffsregeln

# Was eine Regel sagt. $what sind Berechtigungen.
rules-of-access-all-may = Alle dürfen { $what } nutzen.
rules-of-access-all-may-any = Alle dürfen jede Berechtigung nutzen.
rules-of-access-all-not = Niemand darf { $what } nutzen.
rules-of-access-all-not-any = Niemand darf irgendeine Berechtigung nutzen.
rules-of-access-group-may = Mitglieder von { $name } dürfen { $what } nutzen.
rules-of-access-group-may-any = Mitglieder von { $name } dürfen jede Berechtigung nutzen.
rules-of-access-group-not = Niemand aus { $name } darf { $what } nutzen.
rules-of-access-group-not-any = Niemand aus { $name } darf irgendeine Berechtigung nutzen.
rules-of-access-person-may = { $name } darf { $what } nutzen.
rules-of-access-person-may-any = { $name } darf jede Berechtigung nutzen.
rules-of-access-person-not = { $name } darf nicht { $what } nutzen.
rules-of-access-person-not-any = { $name } darf keine Berechtigung nutzen.
rules-of-access-gone-group = einer gelöschten Gruppe
rules-of-access-or = { $items } oder { $last }
rules-of-access-below = { $scope } unterhalb von { $path }
rules-of-access-any-path = { $scope } mit jedem Pfad
rules-of-access-like = Berechtigungen nach dem Muster { $pattern }
rules-of-access-more-scopes = { $number } weitere

# Die Seite über eine Regel, und ihr Formular.
rules-of-access-back = Alle Regeln
rules-of-access-changed-on = Geändert am { $day }
rules-of-access-new-title = Was soll die Regel sagen?
rules-of-access-rule = Erlaubt oder verbietet sie?
rules-of-access-rule-permit = Sie erlaubt
rules-of-access-rule-deny = Sie verbietet
rules-of-access-rule-deny-hint = Gilt mehr als eine Regel, die denselben Personen dasselbe erlaubt.
rules-of-access-for = Für wen?
rules-of-access-for-everybody = Für alle
rules-of-access-for-group = Für die Mitglieder einer Gruppe
rules-of-access-for-person = Für eine Person
rules-of-access-whom = Für welche Gruppe oder Person?
rules-of-access-whom-hint = Der ganze Name der Gruppe, zum Beispiel array/pulsars, oder ein Benutzername oder eine E-Mail-Adresse. Leer, wenn sie für alle gilt.
rules-of-access-scopes = Welche Berechtigungen?
rules-of-access-scopes-hint = Eine in jeder Zeile. Leer: alle.
rules-of-access-matching = Wie sind sie gemeint?
rules-of-access-matching-equal = Genau so geschrieben
rules-of-access-matching-path = Mit allem darunter
rules-of-access-matching-path-hint = Mit storage.read:/data ist auch /data/raw gemeint.
rules-of-access-matching-pattern = Als Muster
rules-of-access-matching-pattern-hint = Reguläre Ausdrücke, die auf die ganze Berechtigung passen.
rules-of-access-note = Notiz
rules-of-access-note-hint = Für alle, die sich um diese Regeln kümmern: warum es sie gibt.
rules-of-access-save = Regel speichern
rules-of-access-delete = Regel löschen
rules-of-access-mean = Wen oder was meinen Sie mit „{ $text }“?
rules-of-access-no-group = Eine solche Gruppe gibt es nicht.
rules-of-access-no-person = Eine solche Person gibt es nicht.
rules-of-access-no-application = Mit „{ $text }“ wurde keine Anwendung gefunden. Schreiben Sie stattdessen ihre ID.
rules-of-access-nobody-named = Nennen Sie die Gruppe oder die Person.
rules-of-access-both = Sie haben „Für alle“ gewählt und jemanden genannt. Lassen Sie das leer, oder wählen Sie, wen Sie meinen.
rules-of-access-choose = Bitte wählen Sie eins davon.
rules-of-access-bad-scope = „{ $scope }“ kann keine Berechtigung sein.
rules-of-access-bad-path = „{ $scope }“ braucht einen Pfad, wie in storage.read:/data.
rules-of-access-bad-pattern = „{ $scope }“ ist kein Muster, oder ein zu großes.
rules-of-access-scopes-needed = Nennen Sie die Berechtigungen: Nur „Genau so geschrieben“ kann alle meinen.
rules-of-access-too-many-scopes = Das sind zu viele Berechtigungen für eine Regel.
rules-of-access-bad-note = Die Notiz ist zu lang oder hat Zeichen, die man nicht sieht.
rules-of-access-same = Eine andere Regel sagt dasselbe.
rules-of-access-too-many = Mehr Regeln, oder Muster darin, kann es nicht geben. Löschen Sie zuerst eine.
rules-of-access-clash = Jemand anders hat diese Regel inzwischen geändert. Jetzt sagt sie: „{ $rule }“ Speichern Sie noch einmal, um sie zu ersetzen.
rules-of-access-done = Ab jetzt gilt: { $rule }
rules-of-access-done-deleted = Gelöscht: { $rule }
rules-of-access-gone = Das war schon gelöscht.

# Bevor eine Regel gelöscht wird.
rules-of-access-delete-title = Diese Regel löschen?
rules-of-access-loses =
    { $count ->
        [one] 1 Person kann das dann nicht mehr nutzen, wenn es keine andere Regel erlaubt.
       *[other] { $number } Personen können das dann nicht mehr nutzen, wenn es keine andere Regel erlaubt.
    }
rules-of-access-gains =
    { $count ->
        [one] 1 Person kann das dann nutzen, wenn es eine andere Regel erlaubt.
       *[other] { $number } Personen können das dann nutzen, wenn es eine andere Regel erlaubt.
    }
rules-of-access-more-than = Mehr als { $number }
rules-of-access-last = Dann erlaubt keine Regel mehr etwas: Anwendungen erfahren, wer jemand ist, und sonst nichts.

# Berechtigungen.
rules-of-access-scopes-title = Worum Anwendungen bitten können
rules-of-access-scopes-intro = Das lesen alle, wenn eine Anwendung um die Berechtigung bittet.
rules-of-access-scopes-add = Berechtigung hinzufügen
rules-of-access-scopes-count =
    { $count ->
        [0] Keine Berechtigung enthält diese Wörter.
        [one] 1 Berechtigung
       *[other] { $number } Berechtigungen
    }
rules-of-access-scopes-search = Name oder Worte einer Berechtigung
rules-of-access-scopes-file = berechtigungen
rules-of-access-scope-restricted = Nur die Administration gibt sie Anwendungen.
rules-of-access-scope-default = Neue Anwendungen haben sie.
rules-of-access-scope-path = Ihr folgt ein Pfad.
rules-of-access-scope-plain = Anwendungen haben sie, wenn jemand sie ihnen gibt.
rules-of-access-scope-back = Alle Berechtigungen
rules-of-access-scope-new-title = Worum sollen Anwendungen bitten können?
rules-of-access-scope-value = Wie heißt die Berechtigung?
rules-of-access-scope-value-hint = So, wie Anwendungen um sie bitten, zum Beispiel beam.control.
rules-of-access-scope-words = Was kann eine Anwendung damit tun?
rules-of-access-scope-words-hint = Das lesen alle, wenn eine Anwendung bittet. Es setzt „Die Anwendung kann“ fort, zum Beispiel: den Strahl bewegen.
rules-of-access-scope-save = Berechtigung speichern
rules-of-access-scope-delete = Berechtigung löschen
rules-of-access-scope-usual = Zurück zu den üblichen Worten
rules-of-access-scope-delete-title = { $scope } löschen?
rules-of-access-scope-delete-words = Niemand kann sie dann noch Anwendungen geben. Die sie haben, behalten sie, und statt Ihrer Worte steht dort ihr Name.
rules-of-access-scope-bad-value = Eine Berechtigung hat Buchstaben, Ziffern und Zeichen, und keine Leerzeichen.
rules-of-access-scope-power = Was so beginnt, gibt Macht über Konten. Wählen Sie einen anderen Namen.
rules-of-access-scope-taken = Diese gibt es schon.
rules-of-access-scope-bad-path = Lassen Sie den Pfad weg: Schreiben Sie nur, was davor steht.
rules-of-access-scope-openid = Ohne openid könnte sich niemand anmelden: Es bleibt für alle Anwendungen offen.
rules-of-access-scope-bad-words = Diese Worte sind zu lang oder haben Zeichen, die man nicht sieht.
rules-of-access-scope-either = Neue Anwendungen können nicht haben, was nur die Administration gibt.
rules-of-access-scope-too-many = Mehr Berechtigungen kann es nicht geben. Löschen Sie zuerst eine.
rules-of-access-scope-done = Gespeichert: { $scope }
rules-of-access-scope-done-deleted = Gelöscht: { $scope }

# Token-Tausch.
rules-of-access-exchange-title = Wer Token tauschen darf
rules-of-access-exchange-intro = Ein Dienst, dem ein Token geschickt wurde, kann es gegen ein eigenes tauschen und so für dieselbe Person weitermachen. Ohne Regel kann das niemand. Es gilt die Regel, die beide Anwendungen am genauesten nennt; von zwei gleichen die, die verbietet.
rules-of-access-exchange-all-may = Jede Anwendung darf Token von { $from } tauschen.
rules-of-access-exchange-all-not = Keine Anwendung darf Token von { $from } tauschen.
rules-of-access-exchange-one-may = { $to } darf Token von { $from } tauschen.
rules-of-access-exchange-one-not = { $to } darf keine Token von { $from } tauschen.
rules-of-access-exchange-with-may = Anwendungen mit { $to } dürfen Token von { $from } tauschen.
rules-of-access-exchange-with-not = Anwendungen mit { $to } dürfen keine Token von { $from } tauschen.
rules-of-access-exchange-any = beliebigen Anwendungen
rules-of-access-exchange-with = Anwendungen mit { $scope }
rules-of-access-exchange-only = Nur für { $what }.
rules-of-access-exchange-but = Nicht für { $what }.
rules-of-access-exchange-nothing = Für gar keine Berechtigung.
rules-of-access-exchange-search = Anwendung oder Berechtigung
rules-of-access-exchange-none = Es gibt noch keine Regel, daher wird kein Token getauscht.
rules-of-access-exchange-new-title = Wer darf wessen Token tauschen?
rules-of-access-exchange-to = Welche Anwendung tauscht?
rules-of-access-exchange-to-hint = Die, der die Token geschickt werden: ihre ID oder ihr Name. Leer: jede.
rules-of-access-exchange-from = Wessen Token?
rules-of-access-exchange-from-hint = Die Anwendung, die benutzt wird: ihre ID oder ihr Name. Leer: jede.
rules-of-access-exchange-denied = Eine Regel, die verbietet, gilt für alle Berechtigungen: Lassen Sie das leer.
rules-of-access-exchange-delete-may = Dann gibt es dort keine Token mehr im Tausch, wenn es keine andere Regel erlaubt. Was schon getauscht ist, bleibt.
rules-of-access-exchange-delete-not = Dann werden dort Token getauscht, wenn es eine andere Regel erlaubt.

# Warum jemand eine Berechtigung bekommt.
rules-of-access-why-title = Warum bekäme jemand eine Berechtigung?
rules-of-access-why-person = Wer?
rules-of-access-why-person-hint = Ein Benutzername oder eine E-Mail-Adresse. Leer: Die Anwendung bittet für sich selbst.
rules-of-access-why-application = In welcher Anwendung?
rules-of-access-why-application-hint = Ihre ID oder ihr Name.
rules-of-access-why-which = Nennen Sie die Anwendung.
rules-of-access-why-scopes = Welche Berechtigungen?
rules-of-access-why-scopes-hint = Mit Leerzeichen dazwischen. Leer: was die Anwendung bekommt, wenn sie keine nennt.
rules-of-access-why-submit = Grund zeigen
rules-of-access-why-all = { $name } bekommt das.
rules-of-access-why-some = { $name } bekommt einen Teil davon.
rules-of-access-why-nothing = { $name } bekommt nichts davon.
rules-of-access-why-no-token = { $name } bekommt gar kein Token.
rules-of-access-why-yes-rule = { $scope }: ja. { $rule }
rules-of-access-why-no-rule = { $scope }: nein. { $rule }
rules-of-access-why-owner = Die Anwendung gehört niemandem oder einer Person, die nicht aktiv ist.
rules-of-access-why-owners-scope = { $scope }: nein. Die Anwendung gehört niemandem oder einer Person, die nicht aktiv ist.
rules-of-access-why-unruled = { $scope }: nein. Keine Regel erlaubt es.
rules-of-access-why-openid = { $scope }: ja. Das bekommen alle.
rules-of-access-why-itself = { $scope }: ja. Die Anwendung hat es.
rules-of-access-why-role = { $scope }: nein. Das gibt Macht über die Organisation und braucht eine Rolle, die { $name } nicht hat.
rules-of-access-why-not-held = { $scope }: nein. Die Anwendung darf nicht darum bitten, und bekommt nichts, wenn sie es tut.
rules-of-access-why-not-member = { $scope }: nein. Sie ist für Mitglieder dieser Gruppe, und die Anwendung bekommt nichts, wenn sie so bittet.
rules-of-access-why-malformed = { $scope }: nein. So schreibt man keine Berechtigung, und die Anwendung bekommt nichts, wenn sie so bittet.
rules-of-access-why-suspended-application = Die Anwendung ist gesperrt.
rules-of-access-why-no-people = Bei dieser Anwendung kann sich niemand anmelden.
rules-of-access-why-not-itself = Diese Anwendung kann nicht für sich selbst bitten.
rules-of-access-why-suspended = Das Konto ist gesperrt.
rules-of-access-why-ended = Das Konto ist abgelaufen.
rules-of-access-why-password = Zuerst muss ein neues Passwort gewählt werden.
rules-of-access-why-unsigned = Zuerst müssen die Nutzungsregeln unterschrieben werden.
rules-of-access-why-factor = Die Person muss sich zuerst mit einem zweiten Faktor anmelden.
rules-of-access-why-profile = Zuerst muss das Profil vervollständigt werden.
rules-of-access-why-too-large = Das Token wäre zu groß: Bitten Sie um weniger Berechtigungen.
rules-of-access-block-parents = Auch die Ordner darüber verbieten
rules-of-access-block-parents-hint = Sonst öffnet storage.read:/ auch ein verbotenes /secret.
rules-of-access-block-parents-unfit = Das gilt nur für eine Regel, die einen Ordner mit allem darunter verbietet.
rules-of-access-parents-blocked = Auch die Ordner darüber sind verboten.
rules-of-access-attribute = Nur mit diesem Attribut
rules-of-access-attribute-hint = Ein Name und ein Wert, etwa site=cern.
rules-of-access-only-with = Nur mit dem Attribut { $attribute }.
