# The sign-in and sign-out pages.
login-title = Anmelden
login-for = weiter zu { $client }
login-username = Benutzername oder E-Mail-Adresse
login-password = Passwort
login-submit = Anmelden
login-or-password = oder mit einem Passwort
login-or-provider = oder über Ihre Einrichtung
login-rejected = Benutzername oder Passwort stimmen nicht, oder das Konto kann nicht benutzt werden.
login-signed-out = Sie sind abgemeldet.
login-password-set-step = Ihr Passwort ist gesetzt. Schließen Sie diesen Schritt ab, um die Anmeldung fortzusetzen.
login-restart = Zurück zur Anmeldung
login-password-set = Ihr Passwort ist gesetzt. Sie können sich jetzt damit anmelden.
login-again = Bitte melden Sie sich noch einmal an, bevor Sie ändern, wie Sie sich anmelden.
login-over = Die Anmeldung hat zu lange gedauert oder ist vorbei. Bitte beginnen Sie von vorn.
login-need-username = Geben Sie Ihren Benutzernamen oder Ihre E-Mail-Adresse ein.
login-need-password = Geben Sie Ihr Passwort ein.
login-forgot = Passwort vergessen? Bitten Sie { $contact } um einen Link.
login-forgot-general = Passwort vergessen? Bitten Sie die Administration von { $organisation } um einen Link.
login-no-account = Noch kein Konto?
login-register = Registrieren

login-choose-title = Wählen Sie Ihr eigenes Passwort
login-choose-text = Das Passwort des Kontos { $user } bei { $organisation } ist vorläufig. Wählen Sie eines, das sonst niemand kennt, dann geht es weiter.

logout-title = Abmelden
logout-ask = Möchten Sie sich bei { $organisation } abmelden?
logout-from = { $client } möchte Sie abmelden.
logout-redirect-rejected = Sie kehren danach nicht zur Anwendung zurück, weil ihre Rücksprungadresse (post_logout_redirect_uri) abgelehnt wurde. Bitte sagen Sie es ihren Betreibern.
logout-submit = Abmelden
logout-stay = Angemeldet bleiben
login-organisation = Weiter mit meiner Organisation
login-organisation-hint = Geben Sie dafür nur Ihre E-Mail-Adresse ein.
login-no-organisation = Geben Sie Ihre E-Mail-Adresse bei einer Organisation ein, die hier angeschlossen ist.
