# The layout shared by all pages.
shell-logo = Logo di { $organisation }
shell-errors = Da controllare:
shell-try-later = Troppi tentativi. Riprovi tra { $duration }.
shell-expired = Questo modulo era scaduto. Inserisca di nuovo la password.
shell-busy = Il servizio è molto occupato. Riprovi tra un momento.
shell-failed = Errore:
list = { $items } e { $last }
shell-help = Aiuto
shell-returning = Ritorno all’applicazione
shell-return = Continua
shell-privacy = Privacy
shell-support = l’assistenza
shell-languages = Lingua
shell-optional = facoltativo
