# The layout shared by all pages.
common-logo = Logo von { $organisation }
common-errors = Bitte prüfen Sie:
common-try-later = Zu viele Versuche. Versuchen Sie es in { $duration } noch einmal.
common-expired = Dieses Formular war abgelaufen. Bitte geben Sie Ihr Passwort noch einmal ein.
common-busy = Gerade ist viel zu tun. Bitte versuchen Sie es gleich noch einmal.
common-failed = Fehler:
list = { $items } und { $last }
common-help = Hilfe
common-returning = Zurück zur Anwendung
common-return = Weiter
common-privacy = Datenschutz
common-support = den Helpdesk
common-languages = Sprache
common-optional = freiwillig
