# The search box in the page header, and its results.
search-title = Ricerca
search-text = Utente, gruppo o applicazione
search-none = Nessun risultato.
search-empty = Trova utenti, gruppi e applicazioni
search-hint = Inserisca parte di un nome, di un’e-mail o di un ID client. Maiuscole e accenti sono ignorati.
search-groups =
    { $count ->
        [one] 1 gruppo
       *[other] { $number } gruppi
    }
search-applications =
    { $count ->
        [one] 1 applicazione
       *[other] { $number } applicazioni
    }
search-all-users = Tutti questi utenti
search-all-groups = Tutti questi gruppi
search-all-applications = Tutte queste applicazioni
