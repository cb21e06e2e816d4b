# The layout shared by all pages.
common-logo = Logo di { $organisation }
common-errors = Da controllare:
common-try-later = Troppi tentativi. Riprovi tra { $duration }.
common-expired = Questo modulo era scaduto. Inserisca di nuovo la password.
common-busy = Il servizio è molto occupato. Riprovi tra un momento.
common-failed = Errore:
list = { $items } e { $last }
common-help = Aiuto
common-returning = Ritorno all’applicazione
common-return = Continua
common-privacy = Privacy
common-support = l’assistenza
common-languages = Lingua
common-optional = facoltativo
