# The search box in the page header, and its results.
search-title = Chercher
search-text = Nom, adresse ou groupe
search-none = Rien de ce que vous pouvez voir n’a ces mots dans son nom.
search-groups =
    { $count ->
        [one] { $number } groupe
       *[other] { $number } groupes
    }
search-applications =
    { $count ->
        [one] { $number } application
       *[other] { $number } applications
    }
search-all-users = Afficher toutes ces personnes
search-all-groups = Afficher tous ces groupes
search-all-applications = Afficher toutes ces applications
