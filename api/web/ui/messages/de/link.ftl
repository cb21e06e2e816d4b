# One-time links.
link-title-administrator = Willkommen in der Administration
link-title-password = Passwort setzen
link-text = Hier erhält das Konto { $user } bei { $organisation } sein Passwort. Dieser Link funktioniert einmal.
link-submit = Passwort setzen
