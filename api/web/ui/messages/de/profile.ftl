# The form in which users edit their own profile.
profile-title = Ihre Angaben
profile-text = Bei { $organisation } ändern Sie diese Angaben selbst. Anwendungen, die Sie nutzen, zeigen sie vielleicht.
profile-save = Speichern
profile-changed = Jemand hat dies inzwischen geändert, in „{ $value }“. Hier steht, was Sie geschrieben haben: Speichern Sie es noch einmal, oder berichtigen Sie es.
profile-attribute-locked = Eine Anmelderegel hängt von diesem Wert ab. Nur ein Administrator kann ihn ändern.
profile-again = Jemand hat Ihr Konto inzwischen geändert. Sehen Sie Ihre Angaben durch, und speichern Sie sie noch einmal.
profile-missing-title = Noch etwas
profile-missing-text = { $organisation } muss dies von Ihnen wissen. Dann geht es weiter.
profile-resume = Speichern und weiter
account-profile = Angaben ändern
account-done-profile = Ihre Angaben sind gespeichert.
