// A synthetic activity statement of Interactive Brokers.
#pragma once

#include <string>

namespace tally {

inline const std::string activity_trades_header =
    "Trades,Header,DataDiscriminator,Asset Category,Currency,Symbol,Date/Time,Quantity,T. Price,Proceeds,Comm/Fee,Basis,Code\n";
inline const std::string activity_actions_header =
    "Corporate Actions,Header,Asset Category,Currency,Date/Time,Description,Quantity,Proceeds\n";

// 20 shares are bought, split 10 for 1 and paid a dividend, and 50 are sold before its pay date.
inline const std::string activity_year =
    "Statement,Header,Field Name,Field Value\nStatement,Data,Period,\"January 1, 2023 - December 31, 2023\"\n"
    "Cash Report,Header,Currency Summary,Currency,Total\nCash Report,Data,Ending Cash,USD,4134.5\n"
    "Open Positions,Header,DataDiscriminator,Currency,Symbol,Quantity,Close Price\nOpen "
    "Positions,Data,Summary,USD,ACME,150,44\n" +
    activity_trades_header +
    "Trades,Data,Order,Stocks,USD,ACME,\"2023-01-17, 10:30:00\",20,400,-8000,-1,8001,O\n"
    "Trades,Data,Order,Stocks,USD,ACME,\"2023-06-16, 11:00:00\",-50,42,2100,-1,-2000.25,C\n"
    "Trades,Data,ClosedLot,Stocks,USD,ACME,2023-01-17,50,40.005,,,2000.25,ST\n" +
    activity_actions_header +
    "Corporate Actions,Data,Stocks,USD,\"2023-03-15, 20:25:00\",\"ACME(US01) Split 10 for 1 (ACME, ACME INC, US01)\",180,0\n"
    "Corporate Actions,Data,Total,,,,,0\n"
    "Dividends,Header,Currency,Date,Description,Amount\n"
    "Dividends,Data,USD,2023-06-30,ACME(US01) Cash Dividend USD 0.25 per Share (Ordinary "
    "Dividend),50\nDividends,Data,Total,,,50\n"
    "Withholding Tax,Header,Currency,Date,Description,Amount\n"
    "Withholding Tax,Data,USD,2023-06-30,ACME(US01) Cash Dividend USD 0.25 per Share - US Tax,-7.5\n"
    "Interest,Header,Currency,Date,Description,Amount\nInterest,Data,USD,2023-08-03,USD Debit Interest for Jul-2023,-6\n"
    "Change in Dividend Accruals,Header,Currency,Symbol,Ex Date,Pay Date,Gross Rate\n"
    "Change in Dividend Accruals,Data,USD,ACME,2023-06-09,2023-06-30,0.25\n";

}  // namespace tally
