# The client form, and the page that shows a new client secret.
client-form-name = Name
client-form-name-hint = Benutzer sehen diesen Namen bei der Anmeldung.
client-form-kind = Art der Anwendung
client-form-web = Webanwendung
client-form-web-hint = Läuft auf einem Server und hat ein Secret
client-form-browser = Single-Page-Anwendung
client-form-browser-hint = Läuft nur im Browser
client-form-desktop = Native Anwendung
client-form-desktop-hint = Läuft auf einem Computer oder Telefon
client-form-service = Dienst
client-form-service-hint = Erhält Tokens für sich selbst, ohne Benutzer
client-form-addresses = Redirect-URIs
client-form-addresses-hint = Wohin Benutzer nach der Anmeldung zurückkehren, auch Callback-URLs genannt. Eine pro Zeile. Der Device Flow braucht keine.
client-form-more = Erhält Name und E-Mail-Adresse · bleibt angemeldet
client-form-more-known = Scopes, Startseite und Kontakte
client-form-scope = Scopes
client-form-scope-hint = Durch Leerzeichen getrennt. Leer lassen für die Standard-Scopes.
client-form-home = Startseite
client-form-home-hint = Wird auf der Zustimmungsseite und der Startseite der Benutzer verlinkt.
client-form-contacts = Kontakte
client-form-contacts-hint = Erscheinen auf der Zustimmungsseite. Eine E-Mail-Adresse pro Zeile.

client-form-needs-administrator = Diese Änderung kann nur die Administration vornehmen.
client-form-wrong-name = Schreiben Sie einen Namen mit höchstens 256 Zeichen, ohne < und >.
client-form-no-address = Geben Sie mindestens eine Redirect-URI ein.
client-form-wrong-address = „{ $address }“ ist keine gültige Redirect-URI. Verwenden Sie https:// und kein #. http ist nur für localhost erlaubt.
client-form-many-addresses = Schreiben Sie höchstens 100 Adressen.
client-form-wrong-scope = Das ist keine Liste von Scopes, oder nur die Verwaltung kann sie erlauben.
client-form-wrong-home = Schreiben Sie eine Adresse, die mit https:// beginnt.
client-form-wrong-contacts = Schreiben Sie höchstens 100 Zeilen mit je höchstens 254 Zeichen.
client-form-wrong = Das kann nicht gespeichert werden: { $what }

client-form-secret-once = Kopieren Sie das Geheimnis jetzt: Es wird nur dieses eine Mal gezeigt.
client-form-id = Client-ID
client-form-secret = Client-Secret
client-form-issuer = Issuer-URL
client-form-done = Fertig
