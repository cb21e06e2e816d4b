# Die Anwendungen einer Organisation.
applications-add = Anwendung hinzufügen
applications-search = Name, Kennung oder Adresse
applications-filter = Welche Anwendungen
applications-all = Alle
applications-only-suspended = Gesperrt
applications-only-unused = Seit 90 Tagen ungenutzt
applications-only-registered = Von Mitgliedern angemeldet
applications-only-approved = Für alle erlaubt
applications-count = { $count ->
    [0] Es gibt noch keine Anwendung.
    [one] 1 Anwendung
   *[other] { $count } Anwendungen
}
applications-count-suspended = { $count ->
    [0] Keine Anwendung ist gesperrt.
    [one] 1 gesperrte Anwendung
   *[other] { $count } gesperrte Anwendungen
}
applications-count-unused = { $count ->
    [0] Alle Anwendungen wurden in den letzten 90 Tagen genutzt.
    [one] 1 Anwendung wurde 90 Tage lang nicht genutzt
   *[other] { $count } Anwendungen wurden 90 Tage lang nicht genutzt
}
applications-count-registered = { $count ->
    [0] Niemand hat eine Anwendung angemeldet.
    [one] 1 Anwendung, die jemand angemeldet hat
   *[other] { $count } Anwendungen, die Mitglieder angemeldet haben
}
applications-count-approved = { $count ->
    [0] Keine Anwendung ist für alle erlaubt.
    [one] 1 Anwendung ist für alle erlaubt
   *[other] { $count } Anwendungen sind für alle erlaubt
}
applications-count-found = { $count ->
    [0] Keine Anwendung hat das in Name, Kennung oder Adresse.
    [one] 1 Anwendung gefunden
   *[other] { $count } Anwendungen gefunden
}
applications-too-many = Es gibt mehr Anwendungen, als diese Seite durchsehen kann. Die Schnittstelle der Administration zählt alle auf.
applications-name = Anwendung
applications-what = Was sie ist
applications-where = Wo
applications-used = Zuletzt genutzt
applications-never = nie
applications-suspended = gesperrt
applications-approved = für alle erlaubt
applications-website = Website
applications-page = Seite im Browser
applications-program = Programm
applications-service = Dienst

applications-new = Neue Anwendung
applications-learns = Was darf sie über Menschen erfahren?
applications-learns-name = Name
applications-learns-name-groups = Name und Gruppen
applications-learns-email = E-Mail-Adresse
applications-learns-groups = Gruppen
applications-defaults = Fragt, bevor sie etwas erfährt · ihr Zugriff endet nach { $span } · kein Zugriff auf Daten
applications-create = Anwendung anlegen
applications-create-hint = Danach bekommen Sie ihre Kennung und ihr Geheimnis zum Kopieren.
applications-made-title = Anwendung angelegt
applications-made = { $name } kann jetzt genutzt werden
applications-made-before = Diese Anwendung wurde schon angelegt und ihr Geheimnis dabei gezeigt. Wenn es verloren ist, machen Sie ein neues.
applications-next-website = Tragen Sie Kennung und Geheimnis in die Einstellungen der Website ein. Alles andere findet sie unter { $discovery }
applications-next-page = Tragen Sie die Kennung in die Einstellungen der Seite ein; ein Geheimnis braucht sie nicht. Alles andere findet sie unter { $discovery }
applications-next-program = Tragen Sie die Kennung in die Einstellungen des Programms ein; ein Geheimnis braucht es nicht. Alles andere findet es unter { $discovery }
applications-next-service = Der Dienst bekommt seine Token mit Kennung und Geheimnis. Alles andere findet er unter { $discovery }

applications-change = Ändern
applications-save = Speichern
applications-saved = Gespeichert.
applications-usual = Wie üblich
applications-wrong-span = Schreiben Sie eine Zeit wie 30m, 1h oder 7d.
applications-wrong-number = Schreiben Sie eine ganze Zahl.
applications-everybody = Für alle erlaubt
applications-everybody-hint = Niemand wird gefragt, bevor sie das erfährt. Nur für das, wofür Ihre Organisation einsteht; Programme auf eigenen Computern fragen weiterhin.
applications-factor = Verlangt einen zweiten Faktor
applications-factor-hint = Wer keinen hat, fügt bei der Anmeldung einen hinzu. Zugriff, den sie ohne zweiten Faktor bekam, wird nicht verlängert.
applications-role-audiences = Erhält die Rollen anderer Clients
applications-role-audiences-hint = Eine Client-ID je Zeile, oder * für alle. Ein Token mit einem solchen Client als Audience enthält die dortigen Rollen der Person.
applications-stays = Sie behält ihren Zugriff, wenn niemand da ist
applications-stays-hint = Sie bekommt ein Refresh-Token (offline_access).
applications-policy = Ihre Datenschutzerklärung
applications-policy-hint = Der Link steht dort, wo sie um Zugriff bittet.
applications-terms = Ihre Nutzungsbedingungen
applications-terms-hint = Der Link steht dort, wo sie um Zugriff bittet.
applications-signed-out = Wohin können Menschen nach dem Abmelden gehen?
applications-signed-out-hint = Die Anleitung der Anwendung nennt es Post-Logout Redirect URI. Schreiben Sie eine Adresse in jede Zeile.
applications-told = Wo sie erfährt, dass sich jemand abgemeldet hat
applications-told-hint = Ihre https-Adresse für Back-Channel-Logout, falls sie eine hat.
applications-max-age = Nach welcher Zeit melden sich Menschen neu an?
applications-max-age-hint = Zum Beispiel 8h. Sonst genügt eine frühere Anmeldung.

applications-part-access = Berechtigungen
applications-scopes = Worum darf sie noch bitten?
applications-scopes-hint = Scopes, einer in jeder Zeile, zum Beispiel storage.read:/observations.
applications-grant-code = Menschen melden sich im Browser bei ihr an
applications-grant-code-hint = authorization_code
applications-grant-refresh = Sie erneuert ihre Token
applications-grant-refresh-hint = refresh_token
applications-grant-device = Menschen melden sich mit einem Code an, den sie zeigt
applications-grant-device-hint = urn:ietf:params:oauth:grant-type:device_code, für Programme ohne Browser
applications-grant-itself = Sie bekommt Token für sich selbst
applications-grant-itself-hint = client_credentials
applications-grant-exchange = Sie tauscht Token, die andere ihr schicken
applications-grant-exchange-hint = urn:ietf:params:oauth:grant-type:token-exchange, soweit die Zugriffsregeln es erlauben
applications-grant-password = Sie fragt Menschen selbst nach ihrem Passwort
applications-grant-password-hint = password: Sie erfährt die Passwörter. Nur für alte Programme, die nichts anderes können.
applications-up-scoping = Ein getauschtes Token darf mehr als das vorige
applications-up-scoping-hint = Sonst sind die Scopes des geschickten Tokens die Grenze.
applications-introspection = Sie darf fragen, was ein Token wert ist
applications-introspection-hint = Für Dienste, denen andere Token schicken (Introspection).
applications-own-audience = Nur bei Token, die für sie bestimmt sind
applications-own-audience-hint = Über alle anderen erfährt sie nichts.
applications-rate = Wie viele Anfragen darf sie in einer Minute stellen?
applications-rate-hint = Leer: wie alle anderen hier.

applications-part-tokens = Token
applications-access-life = Wie lange gelten Access-Token?
applications-access-life-hint = Zum Beispiel 1h. Leer: wie bei allen anderen hier.
applications-refresh-life = Wie lange behält sie ihren Zugriff?
applications-refresh-life-hint = So lange gelten Refresh-Token, zum Beispiel 30d. Leer: wie bei allen anderen hier.
applications-id-life = Wie lange gelten ID-Token?
applications-id-life-hint = Zum Beispiel 10m. Leer: wie bei allen anderen hier.
applications-device-life = Wie lange wartet ein Code auf einem Gerät auf jemanden?
applications-device-life-hint = Zum Beispiel 10m. Leer: wie bei allen anderen hier.
applications-reuse = Sie behält dasselbe Refresh-Token
applications-reuse-hint = Sonst bekommt sie jedes Mal ein neues, damit ein gestohlenes auffällt.
applications-clear = Neue Access-Token beenden die früheren
applications-clear-hint = Sobald sie sie erneuert.
applications-at-jwt = Access-Token haben die Form von RFC 9068
applications-at-jwt-hint = Ihr Typ ist at+jwt, und sie nennen immer, für wen sie sind.
applications-auth-time = ID-Token sagen immer, wann sich jemand angemeldet hat
applications-auth-time-hint = Als Claim auth_time.
applications-alg = Womit werden ID-Token signiert?
applications-alg-hint = RS256 versteht jede Anwendung.
applications-alg-rs = RS256
applications-alg-es = ES256
applications-alg-ps = PS256

applications-part-proof = Wie sie beweist, wer sie ist
applications-method = Womit?
applications-method-hint = Die Anleitung der Anwendung nennt es Token Endpoint Authentication.
applications-method-basic = Mit einem Geheimnis
applications-method-secret-jwt = Mit einer Signatur durch ihr Geheimnis (client_secret_jwt)
applications-method-key = Mit einer Signatur durch ihren eigenen Schlüssel (private_key_jwt)
applications-method-none = Mit nichts: Sie kann kein Geheimnis hüten (none)
applications-keys = Ihre öffentlichen Schlüssel
applications-keys-hint = Für eine Signatur durch ihren eigenen Schlüssel: PEM oder ein JSON Web Key Set.
applications-pushes = Sie muss ihre Anfragen vorab senden
applications-pushes-hint = Sie sendet jede Anfrage für eine Anmeldung selbst hierher, damit niemand sie im Browser ändern kann (PAR).
applications-signs = Sie muss ihre Anfragen signieren
applications-signs-hint = Anfragen für eine Anmeldung gelten nur, wenn sie mit einem ihrer Schlüssel signiert sind (JAR).
applications-dpop = Ihre Tokens gelten nur mit ihrem Schlüssel
applications-dpop-hint = Sie signiert für jede Anfrage einen Nachweis (DPoP). Dienste, die ihre Tokens annehmen, müssen das prüfen.
applications-mtls = Ihre Tokens gelten nur mit ihrem Zertifikat
applications-mtls-hint = Sie zeigt überall, wo sie ein Token verwendet, dasselbe Zertifikat. Dienste, die ihre Tokens annehmen, müssen das prüfen.
applications-keys-at = Oder die Adresse, an der sie sie veröffentlicht
applications-keys-at-hint = Sie beginnt mit https://.

applications-users = { $count ->
    [0] Niemand nutzt sie.
    [one] Eine Person nutzt sie.
   *[other] { $count } Personen nutzen sie.
}
applications-users-many = Mehr als { $count } Personen nutzen sie.
applications-suspend = Sperren
applications-suspend-title = { $name } sperren?
applications-suspend-words = Niemand kann sie nutzen, bis Sie sie freigeben. Dann geht es für alle dort weiter, wo sie waren.
applications-suspended-now = { $name } ist gesperrt.
applications-resume = Freigeben
applications-resumed = { $name } kann wieder genutzt werden.
applications-end-tokens = Zugriff beenden
applications-end-tokens-title = Allen Zugriff beenden, den { $name } jetzt hat?
applications-end-tokens-words = Wer dort angemeldet ist, meldet sich neu an, und Programme, die für Menschen arbeiten, warten so lange. Gelöscht wird nichts.
applications-tokens-ended = Aller Zugriff, den { $name } hatte, ist beendet.
applications-delete = Anwendung löschen
applications-delete-title = { $name } löschen?
applications-delete-words = Niemand kann sich dort mehr anmelden. Kennung, Geheimnis und Einstellungen gehen verloren und kommen nicht wieder. Für eine Weile genügt es, sie zu sperren.
applications-deleted = { $name } ist gelöscht.
applications-secret-new = Neues Geheimnis
applications-secret-title = Ein neues Geheimnis für { $name }?
applications-secret-words = Das alte gilt ab sofort nicht mehr: Niemand kann sich dort anmelden, bis das neue in den Einstellungen der Anwendung steht.
applications-secret-submit = Neues Geheimnis machen
applications-secret-of = Das neue Geheimnis von { $name }
applications-leaked = Vielleicht kennt jemand anderes das alte
applications-leaked-hint = Dann endet auch aller Zugriff, der damit gegeben wurde.
applications-no-secret = Diese Anwendung nutzt kein Geheimnis.
applications-owner-added = { $name } kümmert sich jetzt darum.
applications-owner-removed = Die Person kümmert sich nicht mehr darum.
applications-owner-unknown = Niemand hat den Benutzernamen oder die E-Mail-Adresse „{ $text }“.
applications-owners-many = Um eine Anwendung können sich höchstens { $count } Personen kümmern. Entfernen Sie zuerst eine.
applications-owner-has-many = Diese Person hat { $count } Anwendungen; mehr sind nicht möglich.
applications-owners-early = Um Anwendungen kann sich jemand kümmern, sobald das Upgrade des Clusters abgeschlossen ist.

application-page-suspended = Gesperrt seit { $day }. Niemand kann sie nutzen.
application-page-used = zuletzt genutzt am { $day }
application-page-never = nie genutzt
application-page-registered = Jemand hat sie für sich selbst angemeldet.
application-page-ends = Sie verschwindet am { $day }, wenn sie bis dahin niemand nutzt.
application-page-try = Ausprobieren
application-page-access = Was sie darf, wie Menschen es lesen
application-page-approved = Sie ist für alle erlaubt: Niemand wird gefragt.
application-page-configuration = Für ihre Einstellungen
application-page-secret = gemacht am { $day }
application-page-lacks-secret = Sie hat noch kein Geheimnis und kann ohne eines niemanden anmelden.
application-page-addresses = Menschen kehren zurück zu
application-page-owners = Wer sich darum kümmert
application-page-owners-hint = Diese Personen ändern ihre Einstellungen selbst, unter „Ihre Anwendungen“.
application-page-remove-owner = { $name } entfernen
application-page-add-owner = Benutzername oder E-Mail-Adresse
application-page-add-owner-submit = Hinzufügen
application-page-stop = Anhalten
applications-saml = Website mit SAML
applications-saml-new = Anwendung mit SAML hinzufügen
applications-saml-ours = Unsere Metadaten, für die Anwendung
applications-saml-entity = Ihre Entity-ID
applications-saml-made = Die Anwendung ist hinzugefügt. Geben Sie ihr nun unsere Metadaten.
applications-saml-metadata = Ihre Metadaten
applications-saml-metadata-hint = Fügen Sie das XML ein, das die Anwendung anbietet. Es ersetzt die bisher bekannten Adressen und Zertifikate.
applications-saml-name = Sie kennt Personen unter
applications-saml-name-hint = Die NameID in Assertions. Wählen Sie nur eine, wenn die Anwendung sie braucht.
applications-saml-asked = Wonach sie fragt
applications-saml-persistent = Eine ID, die sich nie ändert
applications-saml-transient = Eine neue ID in jeder Sitzung
applications-saml-email = Die bestätigte E-Mail-Adresse
applications-saml-username = Der Benutzername
applications-saml-attributes = Attribute
applications-saml-attributes-hint = Eines je Zeile, mit seinem Claim, etwa memberOf=groups. Leer: uid, mail, displayName, givenName, sn und isMemberOf.
applications-saml-encrypt = Assertions verschlüsseln
applications-saml-encrypt-hint = Dann kann nur die Anwendung sie lesen, nicht der Browser, der sie überbringt.
application-page-owner-blocked = Diese Person erhält keine Tokens. Daher fehlen der Anwendung die Scopes, die ihre Verantwortlichen gewählt haben.
applications-owner-scope = Durch die Verantwortlichen begrenzte Scopes
applications-owner-scope-hint = Durch Leerzeichen getrennt. Für sich selbst erhält sie diese nur, solange alle Verantwortlichen aktiv sind und sie haben dürfen.
applications-locked-fields = Felder, die die Verantwortlichen nicht ändern können
applications-locked-fields-hint = Eines je Zeile. Entfernen Sie eine Zeile, um das Feld freizugeben.
