# Client administration.
clients-add = Anwendung hinzufügen
clients-search = Name, Client-ID oder URL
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
clients-only-registered = Selbst registriert
clients-only-approved = Ohne Zustimmungsseite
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
clients-what = Typ
clients-where = Host
clients-used = Zuletzt genutzt
clients-never = Nie
clients-suspended = Gesperrt
clients-approved = Ohne Zustimmungsseite
clients-website = Webanwendung
clients-page = Single-Page-Anwendung
clients-program = Native Anwendung
clients-service = Dienst

clients-new = Neue Anwendung
clients-learns = Benutzerdaten, die sie erhält
clients-learns-name = Name und Benutzername
clients-learns-name-groups = Name, Benutzername und Gruppen
clients-learns-email = E-Mail-Adresse
clients-learns-groups = Gruppen
clients-defaults = Fragt nach Zustimmung · verlangt PKCE · Dauer des Zugriffs: { $duration }
clients-create = Anwendung anlegen
clients-create-hint = Danach erhalten Sie Zugangsdaten und Einstellungen zum Einfügen.
clients-created-title = Anwendung angelegt
clients-created = { $name } ist bereit
clients-created-before = Diese Anwendung wurde schon angelegt und ihr Geheimnis dabei gezeigt. Wenn es verloren ist, machen Sie ein neues.

clients-save = Änderungen speichern
clients-saved = Gespeichert.
clients-usual = Standard
clients-wrong-span = Schreiben Sie eine Zeit wie 30m, 1h oder 7d.
clients-wrong-number = Schreiben Sie eine ganze Zahl.
clients-all-users = Zustimmungsseite überspringen
clients-all-users-hint = Nur für Anwendungen, denen Ihre Organisation vertraut. Native Anwendungen fragen immer.
clients-factor = Multi-Faktor-Authentifizierung verlangen
clients-factor-hint = Benutzer ohne zweiten Faktor richten ihn bei der Anmeldung ein. Ohne ihn ausgestellte Tokens werden nicht erneuert.
clients-role-audiences = Erhält die Rollen anderer Clients
clients-role-audiences-hint = Ein Token mit einer dieser Anwendungen als Audience enthält die dortigen Rollen des Benutzers. Geben Sie * für alle Anwendungen ein.
clients-stays = Offline-Zugriff erlauben
clients-stays-hint = Sie bekommt ein Refresh-Token (offline_access).
clients-policy = URL der Datenschutzerklärung
clients-policy-hint = Wird auf der Zustimmungsseite verlinkt.
clients-terms = URL der Nutzungsbedingungen
clients-signed-out = Redirect-URIs nach der Abmeldung
clients-signed-out-hint = Wohin Benutzer nach der Abmeldung zurückkehren dürfen. Eine pro Zeile.
clients-told = Back-Channel-Logout-URL
clients-told-hint = Hier erfährt die Anwendung, dass sich ein Benutzer abmeldet.
clients-max-age = Höchstalter der Anmeldung
clients-max-age-hint = Zum Beispiel 8h. Sonst genügt eine frühere Anmeldung.

clients-part-access = Scopes und Grant-Typen
clients-scopes = Weitere Scopes
clients-scopes-hint = Scopes, einer in jeder Zeile, zum Beispiel storage.read:/observations.
clients-grant-code = Authorization-Code-Grant
clients-grant-code-hint = Benutzer melden sich im Browser an.
clients-grant-refresh = Refresh-Token-Grant
clients-grant-refresh-hint = Die Anwendung erneuert ihre Tokens.
clients-grant-device = Device-Code-Grant
clients-grant-device-hint = Für Programme ohne Browser.
clients-grant-itself = Client-Credentials-Grant
clients-grant-itself-hint = Die Anwendung erhält Tokens für sich selbst.
clients-grant-exchange = Token-Austausch
clients-grant-exchange-hint = Soweit die Austauschrichtlinien es erlauben.
clients-grant-password = Passwort-Grant
clients-grant-password-hint = password: Sie erfährt die Passwörter. Nur für alte Programme, die nichts anderes können.
clients-up-scoping = Beim Austausch weitere Scopes erlauben
clients-up-scoping-hint = Sonst sind die Scopes des geschickten Tokens die Grenze.
clients-introspection = Token-Introspektion erlauben
clients-introspection-hint = Für Dienste, denen andere Token schicken (Introspection).
clients-own-audience = Nur Tokens für die eigene Audience prüfen
clients-own-audience-hint = Über alle anderen erfährt sie nichts.
clients-staleness = Höchstalter der Daten für Token-Prüfungen und Entscheidungen
clients-staleness-hint = Für Anwendungen an einem entfernten Standort, etwa 30s und höchstens 5m. So lange kann ein widerrufenes Token noch akzeptiert werden. Ohne Angabe sind die Daten immer aktuell.
clients-rate = Anfragen pro Minute
clients-rate-hint = Leer lassen für den Standardwert.

clients-part-tokens = Token-Einstellungen
clients-access-life = Lebensdauer der Access-Tokens
clients-refresh-life = Lebensdauer der Refresh-Tokens
clients-id-life = Lebensdauer der ID-Tokens
clients-device-life = Lebensdauer der Gerätecodes
clients-reuse = Refresh-Tokens wiederverwenden
clients-reuse-hint = Sonst bekommt sie jedes Mal ein neues, damit ein gestohlenes auffällt.
clients-clear = Frühere Access-Tokens beim Erneuern widerrufen
clients-clear-hint = Sobald sie sie erneuert.
clients-at-jwt = Access-Token haben die Form von RFC 9068
clients-at-jwt-hint = Ihr Typ ist at+jwt, und sie nennen immer, für wen sie sind.
clients-auth-time = Anmeldezeit immer in ID-Tokens aufnehmen
clients-auth-time-hint = Als Claim auth_time.
clients-alg = Signaturalgorithmus der ID-Tokens
clients-alg-hint = RS256 versteht jede Anwendung.
clients-alg-rs = RS256
clients-alg-es = ES256
clients-alg-ps = PS256

clients-part-proof = Client-Authentifizierung
clients-method = Authentifizierungsmethode
clients-method-hint = Die Anleitung der Anwendung nennt es Token Endpoint Authentication.
clients-method-basic = Client-Secret
clients-method-secret-jwt = Mit einer Signatur durch ihr Geheimnis (client_secret_jwt)
clients-method-key = Mit einer Signatur durch ihren eigenen Schlüssel (private_key_jwt)
clients-method-none = Keine (öffentlicher Client)
clients-keys = Öffentliche Schlüssel
clients-keys-hint = Für eine Signatur durch ihren eigenen Schlüssel: PEM oder ein JSON Web Key Set.
clients-pushes = Pushed Authorization Requests verlangen
clients-pushes-hint = Sie sendet jede Anfrage für eine Anmeldung selbst hierher, damit niemand sie im Browser ändern kann (PAR).
clients-signs = Signierte Request-Objekte verlangen
clients-signs-hint = Anfragen für eine Anmeldung gelten nur, wenn sie mit einem ihrer Schlüssel signiert sind (JAR).
clients-dpop = Tokens an einen Schlüssel binden (DPoP)
clients-dpop-hint = Sie signiert für jede Anfrage einen Nachweis (DPoP). Dienste, die ihre Tokens annehmen, müssen das prüfen.
clients-mtls = Tokens an ein Zertifikat binden (mTLS)
clients-mtls-hint = Sie zeigt überall, wo sie ein Token verwendet, dasselbe Zertifikat. Dienste, die ihre Tokens annehmen, müssen das prüfen.
clients-keys-at = JWKS-URL
clients-keys-at-hint = Sie beginnt mit https://.

clients-users = { $count ->
    [0] Niemand nutzt sie.
    [one] Eine Person nutzt sie.
   *[other] { $count } Personen nutzen sie.
}
clients-users-many = Mehr als { $count } Personen nutzen sie.
clients-suspend = Sperren
clients-suspend-title = { $name } sperren?
clients-suspend-text = Stoppt Anmeldungen und Tokens, bis Sie die Sperre aufheben.
clients-suspended-now = { $name } ist gesperrt.
clients-resume = Freigeben
clients-resumed = { $name } kann wieder genutzt werden.
clients-end-tokens = Alle Tokens widerrufen
clients-end-tokens-title = Alle Tokens von { $name } widerrufen?
clients-end-tokens-text = Die Benutzer müssen sich neu anmelden; bis dahin stoppen Jobs, die für sie laufen.
clients-tokens-ended = Alle Tokens von { $name } sind widerrufen.
clients-delete = Anwendung löschen
clients-delete-title = { $name } löschen?
clients-delete-text = Entfernt Einstellungen, Secrets, Rollen, Claims und Richtlinien. Das lässt sich nicht rückgängig machen.
clients-deleted = { $name } ist gelöscht.
clients-secret-new = Neues Geheimnis
clients-secret-title = Ein neues Geheimnis für { $name }?
clients-secret-text = Sobald das alte Secret ungültig ist, scheitern Anmeldungen, bis die Anwendung das neue hat.
clients-secret-submit = Secret erzeugen
clients-secret-of = Das neue Geheimnis von { $name }
clients-leaked = Das alte Secret könnte bekannt geworden sein
clients-leaked-hint = Widerruft es sofort, zusammen mit allen Tokens der Anwendung.
clients-no-secret = Diese Anwendung nutzt kein Geheimnis.
clients-owner-added = { $name } ist jetzt Eigentümer.
clients-owner-removed = Der Eigentümer ist entfernt.
clients-owner-unknown = Kein Benutzer hat den Benutzernamen oder die E-Mail-Adresse „{ $text }“.
clients-owners-many = Um eine Anwendung können sich höchstens { $count } Personen kümmern. Entfernen Sie zuerst eine.
clients-owner-has-many = Diese Person hat { $count } Anwendungen; mehr sind nicht möglich.
clients-owners-early = Um Anwendungen kann sich jemand kümmern, sobald das Upgrade des Clusters abgeschlossen ist.

client-page-page-suspended = Gesperrt seit { $day }. Niemand kann sie nutzen.
client-page-page-used = Zuletzt verwendet am { $day }.
client-page-page-never = Noch keine Nutzung erfasst.
client-page-page-registered = Sie wurde dynamisch registriert.
client-page-page-ends = Sie verschwindet am { $day }, wenn sie bis dahin niemand nutzt.
client-page-page-access = Berechtigungen aus Sicht der Benutzer
client-page-page-approved = Benutzer werden nicht nach Zustimmung gefragt.
client-page-page-lacks-secret = Sie hat noch kein Geheimnis und kann ohne eines niemanden anmelden.
client-page-page-owners = Eigentümer
client-page-page-owners-hint = Eigentümer können die Einstellungen in ihrem Konto ändern.
client-page-page-remove-owner = { $name } entfernen
client-page-page-add-owner = Neuer Eigentümer
client-page-page-add-owner-submit = Hinzufügen
client-page-page-stop = Gefahrenbereich
clients-saml = SAML-Anwendung
clients-saml-new = SAML-Anwendung hinzufügen
clients-saml-ours = Metadaten des Identity-Providers
clients-saml-entity = Entity-ID des Service-Providers
clients-saml-created = Die Anwendung ist hinzugefügt. Geben Sie ihr nun unsere Metadaten.
clients-saml-metadata = Metadaten des Service-Providers
clients-saml-metadata-new-hint = Wenn die Anwendung keine Metadaten-URL hat, fügen Sie hier ihr Metadaten-XML ein.
clients-saml-metadata-hint = Fügen Sie das XML ein, das die Anwendung anbietet. Es ersetzt die bisher bekannten Adressen und Zertifikate. Bleibt das Feld leer, behält eine bestehende Anwendung ihre Metadaten.
clients-saml-name = NameID-Format
clients-saml-name-hint = Die NameID in Assertions. Wählen Sie nur eine, wenn die Anwendung sie braucht.
clients-saml-asked = Wie angefordert
clients-saml-persistent = Dauerhaft
clients-saml-transient = Flüchtig
clients-saml-email = Bestätigte E-Mail-Adresse
clients-saml-username = Benutzername
clients-saml-attributes = Attribute
clients-saml-attributes-hint = Eines je Zeile, mit seinem Claim, etwa memberOf=groups. Leer: uid, mail, displayName, givenName, sn, isMemberOf, eduPersonEntitlement und eduPersonAssurance.
clients-saml-encrypt = Assertions verschlüsseln
clients-saml-encrypt-hint = Dann kann nur die Anwendung sie lesen, nicht der Browser, der sie überbringt.
clients-saml-minimum = Die Anforderung eines Passworts als Minimum behandeln
clients-saml-minimum-hint = Viele Anwendungen verlangen standardmäßig eine Anmeldung mit Passwort. Damit werden auch Benutzer zugelassen, die sich anders angemeldet haben, etwa mit einem Passkey.
client-page-page-owner-blocked = Diese Person erhält keine Tokens. Daher fehlen der Anwendung die Scopes, die ihre Verantwortlichen gewählt haben.
clients-owner-scope = Durch die Verantwortlichen begrenzte Scopes
clients-owner-scope-hint = Durch Leerzeichen getrennt. Für sich selbst erhält sie diese nur, solange alle Verantwortlichen aktiv sind und sie haben dürfen.
clients-locked-fields = Felder, die die Verantwortlichen nicht ändern können
clients-locked-fields-hint = Eines je Zeile. Entfernen Sie eine Zeile, um das Feld freizugeben.
clients-saml-metadata-url = Metadaten-URL
clients-saml-metadata-url-hint = Die Metadaten werden stündlich von hier abgerufen und ersetzen eingefügte Metadaten.
clients-saml-entity-hint = Dieses und das nächste Feld sind für Anwendungen ohne Metadaten.
clients-saml-acs = URL des Assertion Consumer Service (ACS)
clients-saml-certificate = Signaturzertifikat (PEM)
clients-saml-sha256 = SHA-256-Fingerabdruck
clients-saml-sha1 = SHA-1-Fingerabdruck
clients-saml-certificate-expires = Das SAML-Zertifikat der Anwendung läuft am { $day } ab.
clients-saml-refresh-failed = Die Metadaten konnten nicht aktualisiert werden, daher gilt die letzte Fassung: { $reason }
clients-saml-unknown-claim = Ein Attribut wird nie gesendet, weil es keinen Claim namens { $claim } gibt.
clients-saml-suggested-claim = Ordnen Sie stattdessen einen Claim wie { $claim } zu.
clients-saml-missing-scope = Ein Attribut wird nie gesendet, weil der Anwendung der Scope { $scope } fehlt.
clients-saml-custom-uris = Die Weiterleitungs-URIs weichen von den Metadaten ab und werden ersetzt, wenn diese sich ändern.
