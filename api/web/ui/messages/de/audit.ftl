# Audit log: event descriptions and the audit page.

# User events.
audit-user-create = { $user } hat ein Konto bekommen
audit-user-delete = Das Konto von { $user } wurde gelöscht
audit-user-erase = Die Daten von { $user } werden gelöscht
audit-user-erased = Die Daten von { $user } sind gelöscht
audit-user-readmit = { $user } darf nach der Löschung der Daten wiederkommen
audit-user-update = Das Profil von { $user } wurde geändert
audit-user-suspend = { $user } wurde gesperrt
audit-user-restore = { $user } ist nicht mehr gesperrt
audit-user-set-end-time = Das Konto von { $user } hat ein anderes Enddatum
audit-user-grant-role = { $user } hat eine Rolle bekommen: { $role }
audit-user-revoke-role = { $user } hat eine Rolle nicht mehr: { $role }
audit-user-set-password = { $user } hat ein neues Passwort
audit-user-add-app = { $user } hat eine neue Authenticator-App
audit-user-add-passkey = { $user } hat einen neuen Passkey
audit-user-add-recovery-codes = { $user } hat neue Wiederherstellungscodes
audit-user-remove-app = { $user } hat keine Authenticator-App mehr
audit-user-remove-passkey = { $user } hat einen Passkey entfernt
audit-user-remove-factors = Alle zweiten Faktoren von { $user } wurden entfernt
audit-user-add-trusted-device = { $user } hat ein vertrauenswürdiges Gerät hinzugefügt
audit-user-remove-trusted-device = Ein vertrauenswürdiges Gerät von { $user } wurde entfernt
audit-user-use-recovery-code = { $user } hat einen Wiederherstellungscode benutzt
audit-user-passkey-counter = { $user } hat einen Passkey benutzt, der eine Kopie sein könnte
audit-user-passkey-backup = Bei einem Passkey von { $user } hat sich geändert, ob er auf andere Geräte kopiert werden kann
audit-user-remove-password = { $user } hat kein Passwort mehr
audit-user-link-identity-certificate = { $user } hat ein neues Zertifikat
audit-user-link-identity-ssh-key = { $user } hat einen neuen SSH-Schlüssel
audit-user-link-identity-oidc = { $user } hat ein Konto woanders verknüpft
audit-user-unlink-identity-certificate = { $user } hat ein Zertifikat weniger
audit-user-unlink-identity-ssh-key = { $user } hat einen SSH-Schlüssel weniger
audit-user-unlink-identity-oidc = { $user } hat die Verknüpfung mit einem Konto woanders gelöst
audit-user-move-certificates = Die Zertifikate von { $user } haben einen anderen Aussteller
audit-user-end-access = { $user } wurde überall abgemeldet
audit-link-create = Für { $user } wurde ein Link zum Wählen eines Passworts erstellt
audit-link-redeem = { $user } hat mit einem Link ein Passwort gewählt
audit-held-end-date-hold = Ein Enddatum von { $user } wartet auf eine Entscheidung
audit-held-end-date-drop-role = Ein zurückgehaltenes Enddatum der Rolle { $text } wurde verworfen
audit-held-end-date-drop = Ein Enddatum von { $user }, das gewartet hatte, zählt nicht mehr
audit-ending-stage-account = Das Konto von { $user } läuft aus
audit-ending-stage-client = { $client } läuft aus
audit-ending-approve = Abgelaufene Konten und Anwendungen dürfen gesperrt oder entfernt werden

# Registration and invitation events.
audit-registration-apply = Jemand hat ein Konto beantragt
audit-registration-confirm = Jemand hat die E-Mail-Adresse zum Antrag bestätigt
audit-registration-approve = { $user } hat ein Konto beantragt und bekommen
audit-registration-reject = Ein Antrag auf ein Konto wurde abgelehnt
audit-registration-offer = Jemand wurde zum Antrag gefragt, ob das Konto von { $user } schon das eigene ist
audit-registration-send-again = Eine E-Mail zu einem Antrag auf ein Konto wurde noch einmal gesendet
audit-invitation-create = Jemand wurde eingeladen
audit-invitation-send-again = Eine Einladung wurde noch einmal gesendet
audit-invitation-revoke = Eine Einladung wurde zurückgezogen
audit-invitation-accept = { $user } hat eine Einladung angenommen
audit-invitation-link-create = Ein Einladungslink wurde erstellt
audit-invitation-link-request = Über einen Link wurde eine Einladung angefordert
audit-invitation-link-revoke = Ein Einladungslink wurde widerrufen
audit-invitation-link-use = { $user } ist über einen Einladungslink beigetreten
audit-invitation-claim = { $user } möchte eine Einladung an eine andere Adresse nutzen
audit-invitation-allow = { $user } darf eine Einladung an eine andere Adresse nutzen
audit-invitation-reject = { $user } darf eine Einladung an eine andere Adresse nicht nutzen
audit-group-request-create = { $user } möchte in die Gruppe { $group }
audit-group-request-approve = { $user } wurde auf Anfrage in die Gruppe { $group } aufgenommen
audit-group-request-reject = { $user } wurde nicht in die Gruppe { $group } aufgenommen
audit-group-request-revoke = { $user } möchte nicht mehr in die Gruppe { $group }
audit-deletion-create = { $user } hat die Löschung des eigenen Kontos beantragt
audit-deletion-cancel = { $user } hat den Löschantrag zurückgezogen
audit-deletion-approve = Der Löschantrag von { $user } wurde genehmigt
audit-deletion-reject = Der Löschantrag von { $user } wurde abgelehnt

# Group events.
audit-group-add-member = { $user } ist jetzt in der Gruppe { $group }
audit-group-remove-member = { $user } ist nicht mehr in der Gruppe { $group }
audit-group-create = Die Gruppe { $group } wurde angelegt
audit-group-delete = Die Gruppe { $text } wurde gelöscht
audit-group-update = Die Gruppe { $group } wurde geändert
audit-group-move = Eine Gruppe hat einen anderen Platz: { $group }
audit-group-add-manager = { $user } verwaltet jetzt die Gruppe { $group }
audit-group-remove-manager = { $user } verwaltet die Gruppe { $group } nicht mehr
audit-group-grant-role = Alle in der Gruppe { $group } haben eine Rolle bekommen: { $role }
audit-group-revoke-role = Die Gruppe { $group } gibt ihren Mitgliedern eine Rolle nicht mehr: { $role }

# Client events.
audit-client-create = Die Anwendung { $client } wurde hinzugefügt
audit-client-register = Die Anwendung { $client } wurde angemeldet
audit-client-update = Die Anwendung { $client } wurde geändert
audit-client-enable = Die Anwendung { $client } ist nicht mehr gesperrt
audit-client-disable = Die Anwendung { $client } wurde gesperrt
audit-client-rotate-secret = Die Anwendung { $client } hat ein neues Geheimnis
audit-client-revoke-old-secret = Das alte Geheimnis der Anwendung { $client } wurde widerrufen
audit-claim-save = Der eigene Claim { $text } wurde gespeichert
audit-claim-delete = Der eigene Claim { $text } wurde gelöscht
audit-workload-issuer-save = Der Workload-Aussteller { $text } wurde gespeichert
audit-workload-issuer-delete = Der Workload-Aussteller { $text } wurde gelöscht
audit-client-set-token = Die Anwendung { $client } hat ein neues Registrierungstoken
audit-client-end-tokens = Die Anwendung { $client } hat ihre bisherigen Zugriffe verloren
audit-client-delete = Die Anwendung { $client } wurde gelöscht
audit-client-expire = Anwendungen wurden entfernt, die niemand genutzt hat
audit-client-add-owner = { $user } kümmert sich um die Anwendung { $client }
audit-client-remove-owner = { $user } kümmert sich nicht mehr um die Anwendung { $client }

# Sign-in and access events.
audit-session-start = { $user } hat sich angemeldet
audit-session-sign-out = { $user } hat sich abgemeldet
audit-session-end = { $user } wurde an einer Stelle abgemeldet
audit-sign-in-delayed = Zu viele Versuche, sich als { $user } anzumelden: Die nächsten müssen warten
audit-sign-in-incomplete = { $user } hat eine Anmeldung begonnen
audit-rejected = Die Authentifizierung ist fehlgeschlagen
audit-consent-give = { $user } hat { $client } Zugriff gegeben
audit-consent-remove = { $client } hat keinen Zugriff mehr für { $user }
audit-device-code-approve = { $user } hat { $client } auf einem Gerät Zugriff gegeben
audit-device-code-deny = { $user } hat { $client } auf einem Gerät keinen Zugriff gegeben
audit-device-code-delayed = { $user } hat zu viele falsche Gerätecodes eingegeben: Die nächsten müssen warten
audit-code-reuse = { $client } hat einen Zugriff verloren, weil dessen Code zweimal benutzt wurde
audit-device-code-reuse = { $client } hat einen Zugriff verloren, weil dessen Gerätecode zweimal benutzt wurde
audit-refresh-reuse = { $client } hat einen Zugriff verloren, weil ein altes Token noch einmal benutzt wurde
audit-refresh-revoke = Ein Zugriff von { $client } wurde beendet
audit-token-revoke = Ein Zugriffstoken wurde beendet

# Scope and policy events.
audit-scope-create = Die Berechtigung { $text } wurde hinzugefügt
audit-scope-update = Die Berechtigung { $text } wurde geändert
audit-scope-delete = Die Berechtigung { $text } wurde gelöscht
audit-scope-policy-create = Eine Zugriffsregel wurde hinzugefügt
audit-scope-policy-update = Eine Zugriffsregel wurde geändert
audit-scope-policy-delete = Eine Zugriffsregel wurde gelöscht
audit-exchange-policy-create = Eine Regel zum Tausch von Token wurde hinzugefügt
audit-exchange-policy-update = Eine Regel zum Tausch von Token wurde geändert
audit-exchange-policy-delete = Eine Regel zum Tausch von Token wurde gelöscht

# Acceptable use policy (AUP) events.
audit-aup-create = Die Nutzungsrichtlinie wurde veröffentlicht
audit-aup-update = Die Nutzungsrichtlinie wurde geändert
audit-aup-touch = Alle Benutzer müssen der Nutzungsrichtlinie erneut zustimmen
audit-aup-delete = Die Nutzungsrichtlinie wurde entfernt
audit-aup-sign = { $user } hat der Nutzungsrichtlinie zugestimmt
audit-aup-sign-for = Für { $user } wurde die Zustimmung zur Nutzungsrichtlinie vermerkt
audit-aup-ask-again = { $user } muss der Nutzungsrichtlinie erneut zustimmen

# Realm events.
audit-realm-create = Die Organisation wurde eingerichtet
audit-realm-set-issuer = Die Issuer-URL der Organisation wurde geändert
audit-realm-retire-issuer = Eine frühere Issuer-URL der Organisation wurde außer Betrieb genommen
audit-realm-delete = Die Organisation wurde gelöscht
audit-realm-move = Die Organisation wurde in diesen Cluster verschoben
audit-realm-recover = Die gelöschte Organisation wurde wiederhergestellt
audit-realm-restore = Die Organisation wurde aus einem Backup wiederhergestellt
audit-realm-update = Die Einstellungen wurden geändert
audit-email-template-set = Der Text einer E-Mail wurde geändert: { $text }
audit-email-template-reset = Eine E-Mail hat wieder ihren üblichen Text: { $text }
audit-realm-end-tokens = Alle Zugriffe wurden auf einmal beendet
audit-key-publish = Ein neuer Signaturschlüssel wurde veröffentlicht
audit-key-activate = Ein anderer Signaturschlüssel ist im Einsatz
audit-key-import = Ein Signaturschlüssel wurde importiert
audit-key-allow-eddsa = Anwendungen dürfen EdDSA-Signaturen verwenden
audit-key-retire = Ein alter Signaturschlüssel ist nicht mehr im Einsatz
audit-key-revoke = Ein Signaturschlüssel wurde zurückgezogen
audit-vo-create = Die VO „{ $text }“ wurde angelegt
audit-vo-update = Die VO „{ $text }“ wurde geändert
audit-vo-delete = Die VO „{ $text }“ wurde gelöscht
audit-vo-request-certificate = Für die VO „{ $text }“ wurde ein Zertifikat beantragt
audit-vo-import-signer = Die VO „{ $text }“ hat ein neues Zertifikat
audit-vo-switch-signer = Die VO „{ $text }“ signiert mit einem anderen Zertifikat
audit-audit-retain = Die Aufbewahrungsdauer des Audit-Protokolls wurde geändert
audit-audit-archive = Die Archivierung des Audit-Protokolls wurde geändert
audit-audit-erase = Der Text eines Audit-Ereignisses wurde gelöscht
audit-message-retry = Eine Nachricht wird noch einmal gesendet
audit-message-drop = Eine Nachricht wird nicht mehr gesendet
audit-restore-repeat = Eine Änderung wurde wiederholt, die ein eingespieltes Backup rückgängig gemacht hatte
audit-restore-signing-keys = Nach dem Einspielen eines Backups sind wieder die neuesten Signaturschlüssel im Einsatz
audit-restore-vo-signer = Nach dem Einspielen eines Backups hat die VO „{ $text }“ wieder ihr neuestes Zertifikat

# Role names, as used in the event descriptions.
audit-role-administrator = Administration
audit-role-reader = Einsicht
audit-role-auditor = Prüfung
audit-role-user-administrator = Verwaltung der Personen
audit-role-clients = Verwaltung der Anwendungen
audit-role-manager = Verwaltung von { $group }

# Fallbacks for an event that has no description, and for an erased entry.
audit-event = { $event }: { $object }
audit-erased = Der Text dieses Eintrags wurde gelöscht

# The actor of an event.
audit-by = { $name }
audit-by-unknown = Unbekannt
audit-by-you = Sie
audit-by-operator = Betreiber ({ $name })
audit-by-anonymous = Nicht angemeldet
audit-by-itself = System

# The audit log page.
audit-intro = Änderungen, Anmeldungen und abgelehnte Versuche, neueste zuerst. Daten gelten in UTC.
audit-rejections = Abgelehnt
audit-rejected-user = Eine Anmeldung als { $user } wurde abgelehnt
audit-rejected-unknown-user = Die Anmeldung eines nicht erkannten Benutzers wurde abgelehnt
audit-rejected-client = Die Anwendung { $client } konnte sich nicht authentifizieren
audit-attempts =
    { $count ->
        [one] { $number } Versuch
       *[other] { $number } Versuche
    }
audit-action-verify-factor = Zweiter Faktor angefordert
audit-action-add-factor = Muss einen zweiten Faktor hinzufügen
audit-action-password = Muss ein vorläufiges Passwort ersetzen
audit-action-aup = Muss der Nutzungsrichtlinie zustimmen
audit-action-profile = Muss das Profil vervollständigen
audit-deleted-user = Gelöschter Benutzer { $id }
audit-deleted-group = { $id } (gelöscht)
audit-local-operator = Systembenutzer { $uid }
audit-filter = Anzeigen
audit-all = Alle Ereignisse
audit-users = Benutzer
audit-groups = Gruppen
audit-applications = Anwendungen
audit-sessions = Anmeldungen
audit-settings = Einstellungen
audit-user = Benutzer
audit-no-users = Diesen Namen oder diese Adresse hat niemand. Wer nicht mehr da ist, wird über die ID gefunden.
audit-actor = Ausgeführt von
audit-actor-hint = Ein Benutzer oder eine Client-ID.
audit-since = Von
audit-until = Bis
audit-invalid-date = Bitte schreiben Sie einen Tag wie 31.1.2027.
audit-search = Filter anwenden
audit-reset = Filter zurücksetzen
audit-what = Ereignis
audit-who = Durch
audit-when = Wann
audit-nothing = Keine passenden Ereignisse
audit-archived = Ältere Ereignisse sind archiviert und werden hier nicht angezeigt. Der Betreiber kann sie durchsuchen.
audit-not-yet = Bisher nichts gefunden. „Weiter“ sucht weiter zurück.
audit-source-create = Die Identitätsquelle „{ $text }“ wurde verbunden
audit-source-update = Die Einstellungen von { $text } wurden geändert
audit-source-delete = Die Identitätsquelle „{ $text }“ wurde gelöscht
audit-source-add-key = Für { $text } wurde ein SCIM-Schlüssel erzeugt
audit-source-remove-key = Ein SCIM-Schlüssel von { $text } wurde entfernt
audit-source-agree = { $text } durfte viele Personen auf einmal sperren
audit-source-sync = Das Verzeichnis { $text } wurde gelesen
audit-source-groups-missing = { $text } nannte keine Gruppen von { $user }
audit-source-user-missing = { $text } führt { $user } nicht mehr
audit-source-user-found = { $text } führt { $user } wieder
audit-source-bind-group = { $group } wurde an eine Verzeichnisgruppe von { $text } gebunden
audit-user-import = Ein Zugang von { $user } wurde vom früheren Server übernommen
audit-user-set-manager = { $user } wurde in die Identitätsquelle „{ $text }“ verschoben
audit-source-ambiguous = { $text } sandte eine Kennung von { $user } neben der einer anderen Person; niemand wurde angemeldet
audit-user-grant-app-role = { $user } hat die Rolle { $text } bekommen
audit-user-revoke-app-role = { $user } wurde die Rolle { $text } entzogen
audit-group-grant-app-role = Die Mitglieder von { $group } haben die Rolle { $text } bekommen
audit-group-revoke-app-role = Den Mitgliedern von { $group } wurde die Rolle { $text } entzogen
audit-app-role-define = Die Rolle { $text } wurde angelegt oder geändert
audit-app-role-delete = Die Rolle { $text } wurde gelöscht
audit-app-role-propose = Die Rolle { $text } wurde für { $user } vorgeschlagen
audit-app-role-reject = Die Rolle { $text } für { $user } wurde abgelehnt
audit-policy-set-save = Die Richtlinien von { $client } wurden geändert
audit-subscription-set = Das Ereignisabonnement „{ $text }“ wurde gespeichert
audit-subscription-delete = Das Ereignisabonnement „{ $text }“ wurde gelöscht
audit-subscription-disable = Das Ereignisabonnement „{ $text }“ wurde deaktiviert
audit-subscription-enable = Das Ereignisabonnement „{ $text }“ wurde aktiviert
audit-subscription-test = Für „{ $text }“ wurde ein Testereignis angefordert
audit-review-create = Die Überprüfung { $text } hat begonnen
audit-review-answer = In der Überprüfung { $text } wurde ein Zugriff geprüft
audit-review-extend = Die Überprüfung { $text } wurde verlängert
audit-review-cancel = Die Überprüfung { $text } wurde abgebrochen
audit-review-hold = Die Überprüfung { $text } wartet auf Zustimmung
audit-review-approve = Dem Entzug der Zugriffe in der Überprüfung { $text } wurde zugestimmt
audit-review-close = Die Überprüfung { $text } ist beendet
audit-organisation-set = Die Organisation von { $group } wurde angelegt oder geändert
audit-organisation-delete = { $group } ist keine Organisation mehr
audit-user-expire = Das Konto von { $user } ist abgelaufen
audit-user-expire-login = { $user } muss sich erneut beim Anbieter anmelden
audit-group-expire-member = Die Mitgliedschaft von { $user } in { $group } ist abgelaufen
audit-group-start-member = Die Mitgliedschaft von { $user } in { $group } hat begonnen
audit-user-expire-role = Eine Rolle von { $user } ist abgelaufen: { $role }
audit-user-expire-app-role = Die Rolle { $text } von { $user } ist abgelaufen
audit-user-start-app-role = Die Rolle { $text } von { $user } hat begonnen
audit-group-expire-role = Eine Rolle von { $group } ist abgelaufen: { $role }
audit-group-expire-app-role = Die Rolle { $text } von { $group } ist abgelaufen
audit-group-start-app-role = Die Rolle { $text } von { $group } hat begonnen
audit-federation-key-add = { $text } wurde ein Schlüssel hinzugefügt
audit-federation-key-promote = Ein anderer Schlüssel signiert für { $text }
audit-federation-key-retire = Ein Schlüssel von { $text } wurde entfernt
audit-sign-in-rules-save = Anmelderegeln wurden gespeichert: { $text }
audit-hook-save = Der Hook { $text } wurde gespeichert
audit-hook-delete = Der Hook { $text } wurde gelöscht
audit-action-hook = Von einem Hook geprüft
audit-user-view-start = Die Seiten von { $user } wurden in Benutzeransicht geöffnet
audit-user-view-stop = Die Ansicht als { $user } wurde beendet
audit-user-store-proxy = Ein Proxy-Zertifikat von { $user } wurde gespeichert
audit-user-delete-proxy = Die gespeicherten Proxy-Zertifikate von { $user } wurden gelöscht
audit-user-generate-proxy = Ein Proxy-Zertifikat von { $user } wurde an einen Client ausgegeben
audit-certificate-request-create = { $user } hat die Verknüpfung eines Zertifikats beantragt
audit-certificate-request-cancel = Ein Zertifikatsantrag von { $user } wurde entfernt
audit-certificate-request-approve = Ein Zertifikatsantrag von { $user } wurde genehmigt
audit-certificate-request-reject = Ein Zertifikatsantrag von { $user } wurde abgelehnt
