# Was in der Organisation geschah, und wer es getan hat.

# People.
history-user-create = { $person } hat ein Konto bekommen
history-user-delete = Das Konto von { $person } wurde gelöscht
history-user-erase = Die Daten von { $person } werden gelöscht
history-user-erased = Die Daten von { $person } sind gelöscht
history-user-readmit = { $person } darf nach der Löschung der Daten wiederkommen
history-user-update = Das Profil von { $person } wurde geändert
history-user-suspend = { $person } wurde gesperrt
history-user-restore = { $person } ist nicht mehr gesperrt
history-user-set-end-time = Das Konto von { $person } hat ein anderes Enddatum
history-user-grant-role = { $person } hat eine Rolle bekommen: { $role }
history-user-withdraw-role = { $person } hat eine Rolle nicht mehr: { $role }
history-user-set-password = { $person } hat ein neues Passwort
history-user-add-app = { $person } hat eine neue Authenticator-App
history-user-add-passkey = { $person } hat einen neuen Passkey
history-user-add-recovery-codes = { $person } hat neue Wiederherstellungscodes
history-user-remove-app = { $person } hat keine Authenticator-App mehr
history-user-remove-passkey = { $person } hat einen Passkey entfernt
history-user-remove-factors = Alle zweiten Faktoren von { $person } wurden entfernt
history-user-use-recovery-code = { $person } hat einen Wiederherstellungscode benutzt
history-user-passkey-counter = { $person } hat einen Passkey benutzt, der eine Kopie sein könnte
history-user-passkey-backup = Bei einem Passkey von { $person } hat sich geändert, ob er auf andere Geräte kopiert werden kann
history-user-remove-password = { $person } hat kein Passwort mehr
history-user-link-identity-certificate = { $person } hat ein neues Zertifikat
history-user-link-identity-ssh-key = { $person } hat einen neuen SSH-Schlüssel
history-user-link-identity-oidc = { $person } hat ein Konto woanders verknüpft
history-user-unlink-identity-certificate = { $person } hat ein Zertifikat weniger
history-user-unlink-identity-ssh-key = { $person } hat einen SSH-Schlüssel weniger
history-user-unlink-identity-oidc = { $person } hat die Verknüpfung mit einem Konto woanders gelöst
history-user-move-certificates = Die Zertifikate von { $person } haben einen anderen Aussteller
history-user-end-access = { $person } wurde überall abgemeldet
history-link-create = Für { $person } wurde ein Link zum Wählen eines Passworts erstellt
history-link-redeem = { $person } hat mit einem Link ein Passwort gewählt
history-held-end-date-hold = Ein Enddatum von { $person } wartet auf eine Entscheidung
history-held-end-date-drop-role = Ein zurückgehaltenes Enddatum der Rolle { $text } wurde verworfen
history-held-end-date-drop = Ein Enddatum von { $person }, das gewartet hatte, zählt nicht mehr
history-ending-stage-account = Das Konto von { $person } läuft aus
history-ending-stage-client = { $client } läuft aus
history-ending-approve = Abgelaufene Konten und Anwendungen dürfen gesperrt oder entfernt werden

# Joining.
history-registration-apply = Jemand hat ein Konto beantragt
history-registration-confirm = Jemand hat die E-Mail-Adresse zum Antrag bestätigt
history-registration-approve = { $person } hat ein Konto beantragt und bekommen
history-registration-refuse = Ein Antrag auf ein Konto wurde abgelehnt
history-registration-offer = Jemand wurde zum Antrag gefragt, ob das Konto von { $person } schon das eigene ist
history-registration-send-again = Eine E-Mail zu einem Antrag auf ein Konto wurde noch einmal gesendet
history-invitation-create = Jemand wurde eingeladen
history-invitation-send-again = Eine Einladung wurde noch einmal gesendet
history-invitation-withdraw = Eine Einladung wurde zurückgezogen
history-invitation-accept = { $person } hat eine Einladung angenommen
history-invitation-claim = { $person } möchte eine Einladung an eine andere Adresse nutzen
history-invitation-allow = { $person } darf eine Einladung an eine andere Adresse nutzen
history-invitation-turn-down = { $person } darf eine Einladung an eine andere Adresse nicht nutzen
history-group-request-create = { $person } möchte in die Gruppe { $group }
history-group-request-approve = { $person } wurde auf Anfrage in die Gruppe { $group } aufgenommen
history-group-request-refuse = { $person } wurde nicht in die Gruppe { $group } aufgenommen
history-group-request-withdraw = { $person } möchte nicht mehr in die Gruppe { $group }

# Groups.
history-group-add-member = { $person } ist jetzt in der Gruppe { $group }
history-group-remove-member = { $person } ist nicht mehr in der Gruppe { $group }
history-group-create = Die Gruppe { $group } wurde angelegt
history-group-delete = Die Gruppe { $text } wurde gelöscht
history-group-update = Die Gruppe { $group } wurde geändert
history-group-move = Eine Gruppe hat einen anderen Platz: { $group }
history-group-add-manager = { $person } verwaltet die Gruppe { $group }
history-group-remove-manager = { $person } verwaltet die Gruppe { $group } nicht mehr
history-group-grant-role = Alle in der Gruppe { $group } haben eine Rolle bekommen: { $role }
history-group-withdraw-role = Die Gruppe { $group } gibt ihren Mitgliedern eine Rolle nicht mehr: { $role }

# Applications.
history-client-create = Die Anwendung { $client } wurde hinzugefügt
history-client-register = Die Anwendung { $client } wurde angemeldet
history-client-update = Die Anwendung { $client } wurde geändert
history-client-enable = Die Anwendung { $client } ist nicht mehr gesperrt
history-client-disable = Die Anwendung { $client } wurde gesperrt
history-client-rotate-secret = Die Anwendung { $client } hat ein neues Geheimnis
history-client-set-token = Die Anwendung { $client } hat ein neues Registrierungstoken
history-client-end-tokens = Die Anwendung { $client } hat ihre bisherigen Zugriffe verloren
history-client-delete = Die Anwendung { $client } wurde gelöscht
history-client-expire = Anwendungen wurden entfernt, die niemand genutzt hat
history-client-add-owner = { $person } kümmert sich um die Anwendung { $client }
history-client-remove-owner = { $person } kümmert sich nicht mehr um die Anwendung { $client }

# Signing in, and access.
history-session-start = { $person } hat sich angemeldet
history-session-sign-out = { $person } hat sich abgemeldet
history-session-end = { $person } wurde an einer Stelle abgemeldet
history-sign-in-delayed = Zu viele Versuche, sich als { $person } anzumelden: Die nächsten müssen warten
history-sign-in-incomplete = { $person } hat die Anmeldung begonnen und muss vorher noch etwas tun
history-refused = Anmeldeversuche wurden abgelehnt
history-consent-give = { $person } hat { $client } Zugriff gegeben
history-consent-remove = { $client } hat keinen Zugriff mehr für { $person }
history-device-code-approve = { $person } hat { $client } auf einem Gerät Zugriff gegeben
history-device-code-deny = { $person } hat { $client } auf einem Gerät keinen Zugriff gegeben
history-device-code-delayed = { $person } hat zu viele falsche Gerätecodes eingegeben: Die nächsten müssen warten
history-code-reuse = { $client } hat einen Zugriff verloren, weil dessen Code zweimal benutzt wurde
history-device-code-reuse = { $client } hat einen Zugriff verloren, weil dessen Gerätecode zweimal benutzt wurde
history-refresh-reuse = { $client } hat einen Zugriff verloren, weil ein altes Token noch einmal benutzt wurde
history-refresh-revoke = Ein Zugriff von { $client } wurde beendet
history-token-revoke = Ein Zugriffstoken wurde beendet

# Access rules.
history-scope-create = Die Berechtigung { $text } wurde hinzugefügt
history-scope-update = Die Berechtigung { $text } wurde geändert
history-scope-delete = Die Berechtigung { $text } wurde gelöscht
history-scope-policy-create = Eine Zugriffsregel wurde hinzugefügt
history-scope-policy-update = Eine Zugriffsregel wurde geändert
history-scope-policy-delete = Eine Zugriffsregel wurde gelöscht
history-exchange-policy-create = Eine Regel zum Tausch von Token wurde hinzugefügt
history-exchange-policy-delete = Eine Regel zum Tausch von Token wurde gelöscht

# Rules of use.
history-rules-create = Es gibt jetzt Nutzungsregeln
history-rules-update = Die Nutzungsregeln wurden geändert
history-rules-touch = Alle müssen die Nutzungsregeln neu unterschreiben
history-rules-delete = Es gibt keine Nutzungsregeln mehr
history-rules-sign = { $person } hat die Nutzungsregeln unterschrieben
history-rules-sign-for = Eine Unterschrift von { $person } unter die Nutzungsregeln wurde eingetragen
history-rules-ask-again = { $person } muss die Nutzungsregeln neu unterschreiben

# The organisation.
history-realm-create = Die Organisation wurde eingerichtet
history-realm-restore = Die Organisation wurde aus einem Backup wiederhergestellt
history-realm-update = Die Einstellungen wurden geändert
history-letter-set = Der Text einer E-Mail wurde geändert: { $text }
history-letter-reset = Eine E-Mail hat wieder ihren üblichen Text: { $text }
history-realm-end-tokens = Alle Zugriffe wurden auf einmal beendet
history-key-publish = Ein neuer Signaturschlüssel wurde veröffentlicht
history-key-activate = Ein anderer Signaturschlüssel ist im Einsatz
history-key-import = Ein Signaturschlüssel wurde importiert
history-key-allow-eddsa = Anwendungen dürfen EdDSA-Signaturen verwenden
history-key-retire = Ein alter Signaturschlüssel ist nicht mehr im Einsatz
history-key-withdraw = Ein Signaturschlüssel wurde zurückgezogen
history-vo-create = Die VO { $text } wurde angelegt
history-vo-update = Die VO { $text } wurde geändert
history-vo-delete = Die VO { $text } wurde gelöscht
history-vo-request-certificate = Für die VO { $text } wurde ein Zertifikat beantragt
history-vo-import-signer = Die VO { $text } hat ein neues Zertifikat
history-vo-switch-signer = Die VO { $text } signiert mit einem anderen Zertifikat
history-audit-retain = Dieser Verlauf wird anders lange aufbewahrt
history-audit-erase = Der Text eines Eintrags in diesem Verlauf wurde gelöscht
history-message-retry = Eine Nachricht wird noch einmal gesendet
history-message-drop = Eine Nachricht wird nicht mehr gesendet
history-restore-repeat = Eine Änderung wurde wiederholt, die ein eingespieltes Backup rückgängig gemacht hatte
history-restore-signing-keys = Nach dem Einspielen eines Backups sind wieder die neuesten Signaturschlüssel im Einsatz
history-restore-vo-signer = Nach dem Einspielen eines Backups hat die VO { $text } wieder ihr neuestes Zertifikat

# Rollen, wie diese Sätze sie nennen.
history-role-administrator = Administration
history-role-reader = Einsicht
history-role-auditor = Prüfung
history-role-people = Verwaltung der Personen
history-role-clients = Verwaltung der Anwendungen
history-role-manager = Verwaltung von { $group }

# Ein Ereignis ohne eigenen Satz, und eines, dessen Text gelöscht wurde.
history-event = { $event }: { $object }
history-erased = Der Text dieses Eintrags wurde gelöscht

# Wer es war.
history-by = { $name }
history-by-unknown = Nicht mehr bekannt
history-by-you = Sie
history-by-operator = { $name } (Betrieb)
history-by-nobody = Jemand ohne Anmeldung
history-by-itself = Automatisch

# Die Seite.
history-title = Verlauf
history-filter = Anzeigen
history-all = Alles
history-people = Personen
history-groups = Gruppen
history-applications = Anwendungen
history-sessions = Anmeldungen
history-settings = Einstellungen
history-narrow = Eingrenzen
history-person = Um wen geht es?
history-person-hint = Ein Benutzername oder eine E-Mail-Adresse.
history-nobody = Diesen Namen oder diese Adresse hat niemand. Wer nicht mehr da ist, wird über die ID gefunden.
history-actor = Wer hat es getan?
history-actor-hint = Eine Person oder die ID einer Anwendung.
history-since = Erster Tag
history-day-hint = Zum Beispiel 31.1.2027. Die Tage gelten in UTC.
history-until = Letzter Tag
history-no-day = Bitte schreiben Sie einen Tag wie 31.1.2027.
history-search = Diese anzeigen
history-reset = Alles anzeigen
history-what = Was geschah
history-who = Durch
history-when = Wann
history-from = Von
history-nothing = So etwas ist nicht geschehen.
history-not-yet = Bisher nichts gefunden. „Weiter“ sucht weiter zurück.
history-idm-create = Die Identitätsquelle { $text } wurde verbunden
history-idm-update = Die Einstellungen von { $text } wurden geändert
history-idm-delete = Die Identitätsquelle { $text } wurde gelöscht
history-idm-add-key = Für { $text } wurde ein SCIM-Schlüssel erzeugt
history-idm-remove-key = Ein SCIM-Schlüssel von { $text } wurde entfernt
history-idm-agree = { $text } durfte viele Personen auf einmal sperren
history-idm-sync = Das Verzeichnis { $text } wurde gelesen
history-idm-groups-missing = { $text } nannte keine Gruppen von { $person }
history-idm-user-missing = { $text } führt { $person } nicht mehr
history-idm-user-found = { $text } führt { $person } wieder
history-user-import = Ein Zugang von { $person } wurde vom früheren Server übernommen
history-user-set-manager = { $person } wurde zur Identitätsquelle { $text } verschoben
history-idm-ambiguous = { $text } sandte eine Kennung von { $person } neben der einer anderen Person; niemand wurde angemeldet
history-user-grant-app-role = { $person } hat die Rolle { $text } bekommen
history-user-withdraw-app-role = { $person } wurde die Rolle { $text } entzogen
history-group-grant-app-role = Die Mitglieder von { $group } haben die Rolle { $text } bekommen
history-group-withdraw-app-role = Den Mitgliedern von { $group } wurde die Rolle { $text } entzogen
history-app-role-define = Die Rolle { $text } wurde angelegt oder geändert
history-app-role-delete = Die Rolle { $text } wurde gelöscht
history-app-role-propose = Die Rolle { $text } wurde für { $person } vorgeschlagen
history-app-role-turn-down = Die Rolle { $text } für { $person } wurde abgelehnt
history-policy-set-save = Die Richtlinien von { $client } wurden geändert
history-receiver-set = Der Empfänger { $text } wurde angelegt oder geändert
history-receiver-delete = Der Empfänger { $text } wurde gelöscht
history-receiver-switch-off = Der Empfänger { $text } wurde abgeschaltet
history-receiver-switch-on = Der Empfänger { $text } wurde eingeschaltet
history-review-create = Die Überprüfung { $text } hat begonnen
history-review-answer = In der Überprüfung { $text } wurde ein Zugriff geprüft
history-review-extend = Die Überprüfung { $text } wurde verlängert
history-review-cancel = Die Überprüfung { $text } wurde abgebrochen
history-review-hold = Die Überprüfung { $text } wartet auf Zustimmung
history-review-approve = Dem Entzug der Zugriffe in der Überprüfung { $text } wurde zugestimmt
history-review-close = Die Überprüfung { $text } ist beendet
history-organisation-set = Die Organisation von { $group } wurde angelegt oder geändert
history-organisation-delete = { $group } ist keine Organisation mehr
history-user-expire = Das Konto von { $person } ist abgelaufen
history-group-expire-member = Die Mitgliedschaft von { $person } in { $group } ist abgelaufen
history-group-start-member = Die Mitgliedschaft von { $person } in { $group } hat begonnen
history-user-expire-role = Eine Rolle von { $person } ist abgelaufen: { $role }
history-user-expire-app-role = Die Rolle { $text } von { $person } ist abgelaufen
history-user-start-app-role = Die Rolle { $text } von { $person } hat begonnen
history-group-expire-role = Eine Rolle von { $group } ist abgelaufen: { $role }
history-group-expire-app-role = Die Rolle { $text } von { $group } ist abgelaufen
history-group-start-app-role = Die Rolle { $text } von { $group } hat begonnen
