# The search box in the page header, and its results.
search-title = Cerca
search-text = Nome, indirizzo o gruppo
search-none = Nulla di ciò che può vedere ha queste parole nel nome.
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
search-all-users = Mostra tutte queste persone
search-all-groups = Mostra tutti questi gruppi
search-all-applications = Mostra tutte queste applicazioni
