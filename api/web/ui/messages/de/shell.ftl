# The layout shared by all pages.
shell-logo = Logo von { $organisation }
shell-errors = Bitte prüfen Sie:
shell-try-later = Zu viele Versuche. Versuchen Sie es in { $duration } noch einmal.
shell-expired = Dieses Formular war abgelaufen. Bitte geben Sie Ihr Passwort noch einmal ein.
shell-busy = Gerade ist viel zu tun. Bitte versuchen Sie es gleich noch einmal.
shell-failed = Fehler:
list = { $items } und { $last }
shell-help = Hilfe
shell-returning = Zurück zur Anwendung
shell-return = Weiter
shell-privacy = Datenschutz
shell-support = den Helpdesk
shell-languages = Sprache
shell-optional = freiwillig
