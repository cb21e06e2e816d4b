# Client administration.
clients-add = Anwendung hinzufügen
clients-search = Name, Kennung oder Adresse
client-list-empty = Hier erscheinen Anwendungen
client-list-empty-detail = Websites, Programme und Dienste, die Benutzer über diesen Realm anmelden.
client-list-no-match = Keine passenden Anwendungen
client-list-show-all = Alle Anwendungen anzeigen
client-list-status = Status
client-list-active = Aktiv
clients-filter = Welche Anwendungen
clients-all = Alle
clients-only-suspended = Gesperrt
clients-only-unused = Seit 90 Tagen ungenutzt
clients-only-registered = Von Mitgliedern angemeldet
clients-only-approved = Für alle erlaubt
clients-count = { $count ->
    [0] Es gibt noch keine Anwendung.
    [one] 1 Anwendung
   *[other] { $count } Anwendungen
}
clients-count-suspended = { $count ->
    [0] Keine Anwendung ist gesperrt.
    [one] 1 gesperrte Anwendung
   *[other] { $count } gesperrte Anwendungen
}
clients-count-unused = { $count ->
    [0] Alle Anwendungen wurden in den letzten 90 Tagen genutzt.
    [one] 1 Anwendung wurde 90 Tage lang nicht genutzt
   *[other] { $count } Anwendungen wurden 90 Tage lang nicht genutzt
}
clients-count-registered = { $count ->
    [0] Niemand hat eine Anwendung angemeldet.
    [one] 1 Anwendung, die jemand angemeldet hat
   *[other] { $count } Anwendungen, die Mitglieder angemeldet haben
}
clients-count-approved = { $count ->
    [0] Keine Anwendung ist für alle erlaubt.
    [one] 1 Anwendung ist für alle erlaubt
   *[other] { $count } Anwendungen sind für alle erlaubt
}
clients-count-found = { $count ->
    [0] Keine Anwendung hat das in Name, Kennung oder Adresse.
    [one] 1 Anwendung gefunden
   *[other] { $count } Anwendungen gefunden
}
clients-too-many = Mehr als { $number } Anwendungen
clients-name = Anwendung
clients-what = Was sie ist
clients-where = Wo
clients-used = Zuletzt genutzt
clients-never = nie
clients-suspended = gesperrt
clients-approved = für alle erlaubt
clients-website = Website
clients-page = Seite im Browser
clients-program = Programm
clients-service = Dienst

clients-new = Neue Anwendung
clients-learns = Was darf sie über Menschen erfahren?
clients-learns-name = Name
clients-learns-name-groups = Name und Gruppen
clients-learns-email = E-Mail-Adresse
clients-learns-groups = Gruppen
clients-defaults = Fragt, bevor sie etwas erfährt · ihr Zugriff endet nach { $duration } · kein Zugriff auf Daten
clients-create = Anwendung anlegen
clients-create-hint = Danach bekommen Sie ihre Kennung und ihr Geheimnis zum Kopieren.
clients-created-title = Anwendung angelegt
clients-created = { $name } kann jetzt genutzt werden
clients-created-before = Diese Anwendung wurde schon angelegt und ihr Geheimnis dabei gezeigt. Wenn es verloren ist, machen Sie ein neues.
clients-next-website = Tragen Sie Kennung und Geheimnis in die Einstellungen der Website ein. Alles andere findet sie unter { $discovery }
clients-next-page = Tragen Sie die Kennung in die Einstellungen der Seite ein; ein Geheimnis braucht sie nicht. Alles andere findet sie unter { $discovery }
clients-next-program = Tragen Sie die Kennung in die Einstellungen des Programms ein; ein Geheimnis braucht es nicht. Alles andere findet es unter { $discovery }
clients-next-service = Der Dienst bekommt seine Token mit Kennung und Geheimnis. Alles andere findet er unter { $discovery }

clients-change = Ändern
clients-save = Speichern
clients-saved = Gespeichert.
clients-usual = Wie üblich
clients-wrong-span = Schreiben Sie eine Zeit wie 30m, 1h oder 7d.
clients-wrong-number = Schreiben Sie eine ganze Zahl.
clients-all-users = Für alle erlaubt
clients-all-users-hint = Niemand wird gefragt, bevor sie das erfährt. Nur für das, wofür Ihre Organisation einsteht; Programme auf eigenen Computern fragen weiterhin.
clients-factor = Verlangt einen zweiten Faktor
clients-factor-hint = Wer keinen hat, fügt bei der Anmeldung einen hinzu. Zugriff, den sie ohne zweiten Faktor bekam, wird nicht verlängert.
clients-role-audiences = Erhält die Rollen anderer Clients
clients-role-audiences-hint = Eine Client-ID je Zeile, oder * für alle. Ein Token mit einem solchen Client als Audience enthält die dortigen Rollen der Person.
clients-stays = Sie behält ihren Zugriff, wenn niemand da ist
clients-stays-hint = Sie bekommt ein Refresh-Token (offline_access).
clients-policy = Ihre Datenschutzerklärung
clients-policy-hint = Der Link steht dort, wo sie um Zugriff bittet.
clients-terms = Ihre Nutzungsbedingungen
clients-terms-hint = Der Link steht dort, wo sie um Zugriff bittet.
clients-signed-out = Wohin können Menschen nach dem Abmelden gehen?
clients-signed-out-hint = Die Anleitung der Anwendung nennt es Post-Logout Redirect URI. Schreiben Sie eine Adresse in jede Zeile.
clients-told = Wo sie erfährt, dass sich jemand abgemeldet hat
clients-told-hint = Ihre https-Adresse für Back-Channel-Logout, falls sie eine hat.
clients-max-age = Nach welcher Zeit melden sich Menschen neu an?
clients-max-age-hint = Zum Beispiel 8h. Sonst genügt eine frühere Anmeldung.

clients-part-access = Berechtigungen
clients-scopes = Worum darf sie noch bitten?
clients-scopes-hint = Scopes, einer in jeder Zeile, zum Beispiel storage.read:/observations.
clients-grant-code = Menschen melden sich im Browser bei ihr an
clients-grant-code-hint = authorization_code
clients-grant-refresh = Sie erneuert ihre Token
clients-grant-refresh-hint = refresh_token
clients-grant-device = Menschen melden sich mit einem Code an, den sie zeigt
clients-grant-device-hint = urn:ietf:params:oauth:grant-type:device_code, für Programme ohne Browser
clients-grant-itself = Sie bekommt Token für sich selbst
clients-grant-itself-hint = client_credentials
clients-grant-exchange = Sie tauscht Token, die andere ihr schicken
clients-grant-exchange-hint = urn:ietf:params:oauth:grant-type:token-exchange, soweit die Zugriffsregeln es erlauben
clients-grant-password = Sie fragt Menschen selbst nach ihrem Passwort
clients-grant-password-hint = password: Sie erfährt die Passwörter. Nur für alte Programme, die nichts anderes können.
clients-up-scoping = Ein getauschtes Token darf mehr als das vorige
clients-up-scoping-hint = Sonst sind die Scopes des geschickten Tokens die Grenze.
clients-introspection = Sie darf fragen, was ein Token wert ist
clients-introspection-hint = Für Dienste, denen andere Token schicken (Introspection).
clients-own-audience = Nur bei Token, die für sie bestimmt sind
clients-own-audience-hint = Über alle anderen erfährt sie nichts.
clients-rate = Wie viele Anfragen darf sie in einer Minute stellen?
clients-rate-hint = Leer: wie alle anderen hier.

clients-part-tokens = Token
clients-access-life = Wie lange gelten Access-Token?
clients-access-life-hint = Zum Beispiel 1h. Leer: wie bei allen anderen hier.
clients-refresh-life = Wie lange behält sie ihren Zugriff?
clients-refresh-life-hint = So lange gelten Refresh-Token, zum Beispiel 30d. Leer: wie bei allen anderen hier.
clients-id-life = Wie lange gelten ID-Token?
clients-id-life-hint = Zum Beispiel 10m. Leer: wie bei allen anderen hier.
clients-device-life = Wie lange wartet ein Code auf einem Gerät auf jemanden?
clients-device-life-hint = Zum Beispiel 10m. Leer: wie bei allen anderen hier.
clients-reuse = Sie behält dasselbe Refresh-Token
clients-reuse-hint = Sonst bekommt sie jedes Mal ein neues, damit ein gestohlenes auffällt.
clients-clear = Neue Access-Token beenden die früheren
clients-clear-hint = Sobald sie sie erneuert.
clients-at-jwt = Access-Token haben die Form von RFC 9068
clients-at-jwt-hint = Ihr Typ ist at+jwt, und sie nennen immer, für wen sie sind.
clients-auth-time = ID-Token sagen immer, wann sich jemand angemeldet hat
clients-auth-time-hint = Als Claim auth_time.
clients-alg = Womit werden ID-Token signiert?
clients-alg-hint = RS256 versteht jede Anwendung.
clients-alg-rs = RS256
clients-alg-es = ES256
clients-alg-ps = PS256

clients-part-proof = Wie sie beweist, wer sie ist
clients-method = Womit?
clients-method-hint = Die Anleitung der Anwendung nennt es Token Endpoint Authentication.
clients-method-basic = Mit einem Geheimnis
clients-method-secret-jwt = Mit einer Signatur durch ihr Geheimnis (client_secret_jwt)
clients-method-key = Mit einer Signatur durch ihren eigenen Schlüssel (private_key_jwt)
clients-method-none = Mit nichts: Sie kann kein Geheimnis hüten (none)
clients-keys = Ihre öffentlichen Schlüssel
clients-keys-hint = Für eine Signatur durch ihren eigenen Schlüssel: PEM oder ein JSON Web Key Set.
clients-pushes = Sie muss ihre Anfragen vorab senden
clients-pushes-hint = Sie sendet jede Anfrage für eine Anmeldung selbst hierher, damit niemand sie im Browser ändern kann (PAR).
clients-signs = Sie muss ihre Anfragen signieren
clients-signs-hint = Anfragen für eine Anmeldung gelten nur, wenn sie mit einem ihrer Schlüssel signiert sind (JAR).
clients-dpop = Ihre Tokens gelten nur mit ihrem Schlüssel
clients-dpop-hint = Sie signiert für jede Anfrage einen Nachweis (DPoP). Dienste, die ihre Tokens annehmen, müssen das prüfen.
clients-mtls = Ihre Tokens gelten nur mit ihrem Zertifikat
clients-mtls-hint = Sie zeigt überall, wo sie ein Token verwendet, dasselbe Zertifikat. Dienste, die ihre Tokens annehmen, müssen das prüfen.
clients-keys-at = Oder die Adresse, an der sie sie veröffentlicht
clients-keys-at-hint = Sie beginnt mit https://.

clients-users = { $count ->
    [0] Niemand nutzt sie.
    [one] Eine Person nutzt sie.
   *[other] { $count } Personen nutzen sie.
}
clients-users-many = Mehr als { $count } Personen nutzen sie.
clients-suspend = Sperren
clients-suspend-title = { $name } sperren?
clients-suspend-text = Niemand kann sie nutzen, bis Sie sie freigeben. Dann geht es für alle dort weiter, wo sie waren.
clients-suspended-now = { $name } ist gesperrt.
clients-resume = Freigeben
clients-resumed = { $name } kann wieder genutzt werden.
clients-end-tokens = Zugriff beenden
clients-end-tokens-title = Allen Zugriff beenden, den { $name } jetzt hat?
clients-end-tokens-text = Wer dort angemeldet ist, meldet sich neu an, und Programme, die für Menschen arbeiten, warten so lange. Gelöscht wird nichts.
clients-tokens-ended = Aller Zugriff, den { $name } hatte, ist beendet.
clients-delete = Anwendung löschen
clients-delete-title = { $name } löschen?
clients-delete-text = Niemand kann sich dort mehr anmelden. Kennung, Geheimnis und Einstellungen gehen verloren und kommen nicht wieder. Für eine Weile genügt es, sie zu sperren.
clients-deleted = { $name } ist gelöscht.
clients-secret-new = Neues Geheimnis
clients-secret-title = Ein neues Geheimnis für { $name }?
clients-secret-text = Das alte gilt ab sofort nicht mehr: Niemand kann sich dort anmelden, bis das neue in den Einstellungen der Anwendung steht.
clients-secret-submit = Neues Geheimnis machen
clients-secret-of = Das neue Geheimnis von { $name }
clients-leaked = Vielleicht kennt jemand anderes das alte
clients-leaked-hint = Dann endet auch aller Zugriff, der damit gegeben wurde.
clients-no-secret = Diese Anwendung nutzt kein Geheimnis.
clients-owner-added = { $name } kümmert sich jetzt darum.
clients-owner-removed = Die Person kümmert sich nicht mehr darum.
clients-owner-unknown = Niemand hat den Benutzernamen oder die E-Mail-Adresse „{ $text }“.
clients-owners-many = Um eine Anwendung können sich höchstens { $count } Personen kümmern. Entfernen Sie zuerst eine.
clients-owner-has-many = Diese Person hat { $count } Anwendungen; mehr sind nicht möglich.
clients-owners-early = Um Anwendungen kann sich jemand kümmern, sobald das Upgrade des Clusters abgeschlossen ist.

client-page-page-suspended = Gesperrt seit { $day }. Niemand kann sie nutzen.
client-page-page-used = zuletzt genutzt am { $day }
client-page-page-never = nie genutzt
client-page-page-registered = Jemand hat sie für sich selbst angemeldet.
client-page-page-ends = Sie verschwindet am { $day }, wenn sie bis dahin niemand nutzt.
client-page-page-try = Ausprobieren
client-page-page-access = Was sie darf, wie Menschen es lesen
client-page-page-approved = Sie ist für alle erlaubt: Niemand wird gefragt.
client-page-page-configuration = Für ihre Einstellungen
client-page-page-secret = gemacht am { $day }
client-page-page-lacks-secret = Sie hat noch kein Geheimnis und kann ohne eines niemanden anmelden.
client-page-page-addresses = Menschen kehren zurück zu
client-page-page-owners = Wer sich darum kümmert
client-page-page-owners-hint = Diese Personen ändern ihre Einstellungen selbst, unter „Ihre Anwendungen“.
client-page-page-remove-owner = { $name } entfernen
client-page-page-add-owner = Benutzername oder E-Mail-Adresse
client-page-page-add-owner-submit = Hinzufügen
client-page-page-stop = Anhalten
clients-saml = Website mit SAML
clients-saml-new = Anwendung mit SAML hinzufügen
clients-saml-ours = Unsere Metadaten, für die Anwendung
clients-saml-entity = Ihre Entity-ID
clients-saml-created = Die Anwendung ist hinzugefügt. Geben Sie ihr nun unsere Metadaten.
clients-saml-metadata = Ihre Metadaten
clients-saml-metadata-hint = Fügen Sie das XML ein, das die Anwendung anbietet. Es ersetzt die bisher bekannten Adressen und Zertifikate.
clients-saml-name = Sie kennt Personen unter
clients-saml-name-hint = Die NameID in Assertions. Wählen Sie nur eine, wenn die Anwendung sie braucht.
clients-saml-asked = Wonach sie fragt
clients-saml-persistent = Eine ID, die sich nie ändert
clients-saml-transient = Eine neue ID in jeder Sitzung
clients-saml-email = Die bestätigte E-Mail-Adresse
clients-saml-username = Der Benutzername
clients-saml-attributes = Attribute
clients-saml-attributes-hint = Eines je Zeile, mit seinem Claim, etwa memberOf=groups. Leer: uid, mail, displayName, givenName, sn und isMemberOf.
clients-saml-encrypt = Assertions verschlüsseln
clients-saml-encrypt-hint = Dann kann nur die Anwendung sie lesen, nicht der Browser, der sie überbringt.
client-page-page-owner-blocked = Diese Person erhält keine Tokens. Daher fehlen der Anwendung die Scopes, die ihre Verantwortlichen gewählt haben.
clients-owner-scope = Durch die Verantwortlichen begrenzte Scopes
clients-owner-scope-hint = Durch Leerzeichen getrennt. Für sich selbst erhält sie diese nur, solange alle Verantwortlichen aktiv sind und sie haben dürfen.
clients-locked-fields = Felder, die die Verantwortlichen nicht ändern können
clients-locked-fields-hint = Eines je Zeile. Entfernen Sie eine Zeile, um das Feld freizugeben.
